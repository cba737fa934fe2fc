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
    <module>platform/io.patchbay.wamp</module>
    <module>platform/io.patchbay.api</module>
    <module>platform/io.patchbay.spi</module>
    <module>platform/io.patchbay.pki</module>
    <module>platform/io.patchbay.json</module>
    <module>platform/io.patchbay.support</module>
    <module>platform/io.patchbay.client</module>
    <module>platform/io.patchbay.journal</module>
    <module>platform/io.patchbay.expression</module>
    <module>platform/io.patchbay.jsonschema</module>
    <module>platform/io.patchbay.net</module>
    <module>platform/io.patchbay.net.boringssl</module>
    <module>platform/io.patchbay.deployer</module>

    <module>routing/io.patchbay.core</module>
    <module>routing/io.patchbay.eventlog</module>
    <module>routing/io.patchbay.presence</module>
    <module>routing/io.patchbay.contracts</module>

    <module>transports/io.patchbay.http</module>
    <module>transports/io.patchbay.transport.rawsocket</module>
    <module>transports/io.patchbay.transport.websocket</module>
    <module>transports/io.patchbay.transport.http</module>

    <module>serializers/io.patchbay.serializer.json</module>
    <module>serializers/io.patchbay.serializer.msgpack</module>
    <module>serializers/io.patchbay.serializer.cbor</module>
    <module>serializers/io.patchbay.serializer.ubjson</module>

    <module>auth/io.patchbay.security</module>
    <module>auth/io.patchbay.jwt</module>
    <module>auth/io.patchbay.auth.anonymous</module>
    <module>auth/io.patchbay.auth.password</module>
    <module>auth/io.patchbay.auth.wampcra</module>
    <module>auth/io.patchbay.auth.scram</module>
    <module>auth/io.patchbay.auth.cryptosign</module>
    <module>auth/io.patchbay.auth.trust</module>
    <module>auth/io.patchbay.auth.tls</module>
    <module>auth/io.patchbay.auth.jwt</module>
    <module>auth/io.patchbay.auth.ticket</module>
    <module>auth/io.patchbay.auth.cookie</module>
    <module>auth/io.patchbay.auth.oauth2</module>
    <module>auth/io.patchbay.identity.endpoints</module>
    <module>auth/io.patchbay.identity.oauth2server</module>
    <module>auth/io.patchbay.identity.oidcclient</module>

    <module>cluster/io.patchbay.cluster</module>
    <module>cluster/io.patchbay.store</module>
    <module>cluster/io.patchbay.store.replication</module>

    <module>gateway/io.patchbay.gateway.outbound</module>
    <module>gateway/io.patchbay.gateway.rest</module>
    <module>gateway/io.patchbay.mcp</module>
    <module>gateway/io.patchbay.staticfiles</module>

    <module>bridge/io.patchbay.bridge</module>
    <module>bridge/io.patchbay.bridge.webhook</module>
    <module>bridge/io.patchbay.bridge.kafka</module>
    <module>bridge/io.patchbay.bridge.mqtt</module>
    <module>bridge/io.patchbay.bridge.schema</module>
    <module>bridge/io.patchbay.bridge.avro</module>
    <module>bridge/io.patchbay.bridge.protobuf</module>
    <module>bridge/io.patchbay.relay</module>

    <module>management/io.patchbay.management.wamp</module>
    <module>management/io.patchbay.management.rest</module>
    <module>management/io.patchbay.console</module>
    <module>management/io.patchbay.metrics</module>
    <module>management/io.patchbay.tracing</module>
    <module>management/io.patchbay.traffic</module>

    <module>tools/io.patchbay.launcher</module>
    <module>tools/io.patchbay.cli</module>
    <module>tools/io.patchbay.migration</module>
    <module>tools/io.patchbay.testkit</module>
    <module>tools/io.patchbay.testsupport</module>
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
            <io.netty.leakDetection.targetRecords>0</io.netty.leakDetection.targetRecords>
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
