<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>bundles</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>io.patchbay.transport.rawsocket</artifactId>

  <name>Patchbay :: RawSocket transport</name>
  <description>WAMP over TCP and Unix domain sockets</description>

  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.spi</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testsupport</artifactId><scope>test</scope></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
  </dependencies>
</project>
