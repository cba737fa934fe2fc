<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>bundles</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>io.patchbay.cluster</artifactId>

  <name>Patchbay :: Cluster</name>
  <description>Cluster membership and inter-node connections</description>

  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.spi</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.pki</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.support</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.scalecube</groupId><artifactId>scalecube-cluster</artifactId></dependency>
    <dependency><groupId>io.projectreactor</groupId><artifactId>reactor-core</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testsupport</artifactId><scope>test</scope></dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>tests</id>
      <activation>
        <property>
          <name>!maven.test.skip</name>
        </property>
      </activation>
      <dependencies>
        <dependency><groupId>io.patchbay</groupId><artifactId>brokers</artifactId><scope>test</scope></dependency>
      </dependencies>
    </profile>
  </profiles>
</project>
