<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>bundles</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>io.patchbay.bridge.kafka</artifactId>

  <name>Patchbay :: Kafka connector</name>
  <description>Bridges events to and from Apache Kafka</description>

  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.support</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.resource</artifactId><scope>provided</scope></dependency>

    <!-- Embedded; not visible to dependents of this bundle -->
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><optional>true</optional></dependency>
    <dependency><groupId>org.xerial.snappy</groupId><artifactId>snappy-java</artifactId><optional>true</optional></dependency>
    <dependency><groupId>at.yawk.lz4</groupId><artifactId>lz4-java</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.github.luben</groupId><artifactId>zstd-jni</artifactId><optional>true</optional></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><optional>true</optional></dependency>

    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testsupport</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <!-- These tests mostly wait for their brokers, and the tests of the distribution wait for them. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <forkCount>${it.forks}</forkCount>
        </configuration>
      </plugin>
    </plugins>
  </build>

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
