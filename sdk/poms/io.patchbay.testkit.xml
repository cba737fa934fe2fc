<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.patchbay</groupId>
  <artifactId>io.patchbay.testkit</artifactId>
  <version>@sdk.version@</version>
  <description>Contract tests and test doubles for Patchbay plug-ins</description>
  <licenses><license><name>Apache-2.0</name></license></licenses>
  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId><version>@sdk.version@</version></dependency>
    <dependency><groupId>org.junit.jupiter</groupId><artifactId>junit-jupiter</artifactId><version>@junit.version@</version></dependency>
    <dependency><groupId>org.assertj</groupId><artifactId>assertj-core</artifactId><version>@assertj.version@</version></dependency>
  </dependencies>
</project>
