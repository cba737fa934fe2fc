<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.patchbay</groupId>
  <artifactId>io.patchbay.api</artifactId>
  <version>@sdk.version@</version>
  <description>The plug-in API of Patchbay</description>
  <licenses><license><name>Apache-2.0</name></license></licenses>
  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId><version>@sdk.version@</version></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><version>@osgi.service.component.version@</version></dependency>
  </dependencies>
</project>
