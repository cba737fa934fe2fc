<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.patchbay</groupId>
  <artifactId>io.patchbay.wamp</artifactId>
  <version>@sdk.version@</version>
  <description>WAMP messages, URIs and codecs</description>
  <licenses><license><name>Apache-2.0</name></license></licenses>
  <dependencies>
    <dependency><groupId>org.jspecify</groupId><artifactId>jspecify</artifactId><version>@jspecify.version@</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><version>@osgi.annotation.version@</version></dependency>
  </dependencies>
</project>
