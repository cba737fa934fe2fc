<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>patchbay</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>bundles</artifactId>
  <packaging>pom</packaging>

  <name>Patchbay :: Bundles</name>
  <description>Parent of all bundles; each uses one name for its directory, module, bundle and root package</description>

  <modules>
    <module>io.patchbay.wamp</module>
    <module>io.patchbay.api</module>
    <module>io.patchbay.spi</module>
    <module>io.patchbay.pki</module>
    <module>io.patchbay.json</module>
    <module>io.patchbay.support</module>
    <module>io.patchbay.expression</module>
    <module>io.patchbay.jsonschema</module>
    <module>io.patchbay.testkit</module>
    <module>io.patchbay.testsupport</module>
    <module>io.patchbay.security</module>
    <module>io.patchbay.core</module>
    <module>io.patchbay.net</module>
    <module>io.patchbay.net.boringssl</module>
    <module>io.patchbay.http</module>
    <module>io.patchbay.transport.rawsocket</module>
    <module>io.patchbay.transport.websocket</module>
    <module>io.patchbay.transport.http</module>
    <module>io.patchbay.staticfiles</module>
    <module>io.patchbay.migration</module>
    <module>io.patchbay.serializer.json</module>
    <module>io.patchbay.serializer.msgpack</module>
    <module>io.patchbay.serializer.cbor</module>
    <module>io.patchbay.serializer.ubjson</module>
    <module>io.patchbay.auth.anonymous</module>
    <module>io.patchbay.auth.password</module>
    <module>io.patchbay.auth.wampcra</module>
    <module>io.patchbay.auth.scram</module>
    <module>io.patchbay.auth.cryptosign</module>
    <module>io.patchbay.auth.trust</module>
    <module>io.patchbay.auth.tls</module>
    <module>io.patchbay.auth.jwt</module>
    <module>io.patchbay.auth.ticket</module>
    <module>io.patchbay.auth.cookie</module>
    <module>io.patchbay.auth.oauth2</module>
    <module>io.patchbay.identity.endpoints</module>
    <module>io.patchbay.identity.oauth2server</module>
    <module>io.patchbay.identity.oidcclient</module>
    <module>io.patchbay.gateway.outbound</module>
    <module>io.patchbay.management.wamp</module>
    <module>io.patchbay.traffic</module>
    <module>io.patchbay.contracts</module>
    <module>io.patchbay.management.rest</module>
    <module>io.patchbay.console</module>
    <module>io.patchbay.gateway.rest</module>
    <module>io.patchbay.metrics</module>
    <module>io.patchbay.tracing</module>
    <module>io.patchbay.mcp</module>
    <module>io.patchbay.store</module>
    <module>io.patchbay.cluster</module>
    <module>io.patchbay.bridge</module>
    <module>io.patchbay.bridge.webhook</module>
    <module>io.patchbay.bridge.kafka</module>
    <module>io.patchbay.bridge.mqtt</module>
    <module>io.patchbay.bridge.schema</module>
    <module>io.patchbay.bridge.avro</module>
    <module>io.patchbay.bridge.protobuf</module>
    <module>io.patchbay.store.replication</module>
    <module>io.patchbay.eventlog</module>
    <module>io.patchbay.relay</module>
    <module>io.patchbay.deployer</module>
    <module>io.patchbay.launcher</module>
    <module>io.patchbay.cli</module>
  </modules>

  <dependencies>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.framework</artifactId><scope>provided</scope></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId><scope>provided</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>biz.aQute.bnd</groupId>
        <artifactId>bnd-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>bnd-process</goal>
            </goals>
          </execution>
        </executions>
        <configuration>
          <bnd><![CDATA[
Bundle-License: Apache-2.0
Implementation-Version: ${project.version}
# Annotations for compilers only: nothing reads them at run time.
compile-time: !org.jspecify.annotations,!com.google.errorprone.annotations.*
Import-Package: ${compile-time},*
-noextraheaders: true
-reproducible: true
          ]]></bnd>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestFile>${project.build.outputDirectory}/META-INF/MANIFEST.MF</manifestFile>
          </archive>
        </configuration>
      </plugin>
      <plugin>
        <!-- A bundle's tests with real brokers or several nodes, which run like its unit tests. -->
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <classesDirectory>${project.build.outputDirectory}</classesDirectory>
          <argLine>@{argLine} ${test.jvm.short} ${test.jvm.options}</argLine>
          <systemPropertyVariables>
            <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <goals>
              <goal>integration-test</goal>
              <goal>verify</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <id>release</id>
      <build>
        <plugins>
          <plugin><groupId>org.cyclonedx</groupId><artifactId>cyclonedx-maven-plugin</artifactId></plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Only a bundle with a bnd.bnd can embed libraries. -->
      <id>no-embedded-libraries</id>
      <activation>
        <file>
          <missing>${basedir}/bnd.bnd</missing>
        </file>
      </activation>
      <properties>
        <cyclonedx.skip>true</cyclonedx.skip>
      </properties>
    </profile>
  </profiles>
</project>
