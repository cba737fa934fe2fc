<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>patchbay</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>itests</artifactId>

  <name>Patchbay :: Integration tests</name>
  <description>System tests: architecture (surefire), the built distribution and real clients (failsafe)</description>

  <properties>
    <!-- Tests only: there is nothing to install. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <!-- the router under test; every bundle for the architecture test -->
    <dependency><groupId>io.patchbay</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.pki</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.json</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.support</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.jwt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.client</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.journal</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.expression</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.jsonschema</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.core</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.security</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.http</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.rawsocket</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.websocket</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.http</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.staticfiles</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.migration</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.json</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.msgpack</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.cbor</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.ubjson</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.anonymous</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.password</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.wampcra</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.scram</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.cryptosign</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.trust</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.tls</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.jwt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.endpoints</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.gateway.outbound</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.eventlog</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.presence</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.relay</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.oauth2server</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.oidcclient</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.ticket</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.cookie</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.oauth2</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.management.wamp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.traffic</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.contracts</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.management.rest</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.console</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.gateway.rest</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.metrics</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.store</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.cluster</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.webhook</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.kafka</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.mqtt</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.schema</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.avro</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.protobuf</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.tracing</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.mcp</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.google.protobuf</groupId><artifactId>protobuf-java</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.store.replication</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.launcher</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.cli</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testkit</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testsupport</artifactId><scope>test</scope></dependency>

    <dependency><groupId>io.patchbay</groupId><artifactId>brokers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.kafka</groupId><artifactId>kafka-clients</artifactId><scope>test</scope></dependency>

    <!-- tools -->
    <dependency><groupId>com.tngtech.archunit</groupId><artifactId>archunit-junit5</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.commonmark</groupId><artifactId>commonmark</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.dataformat</groupId><artifactId>jackson-dataformat-cbor</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.msgpack</groupId><artifactId>msgpack-core</artifactId><scope>test</scope></dependency>

    <!-- Pax Exam: tests inside a framework, through its programmatic API (it has no driver for JUnit 5) -->
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-spi</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-container-forked</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.exam</groupId><artifactId>pax-exam-link-assembly</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.url</groupId><artifactId>pax-url-link</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.ops4j.pax.url</groupId><artifactId>pax-url-classpath</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId><scope>test</scope></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId><scope>test</scope></dependency>
    <dependency><groupId>javax.inject</groupId><artifactId>javax.inject</artifactId><scope>test</scope></dependency>
    <!-- reads the OpenAPI documents that the gateway writes -->
    <dependency><groupId>io.swagger.parser.v3</groupId><artifactId>swagger-parser-v3</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <executions>
          <execution>
            <id>default-testCompile</id>
            <configuration>
              <compileSourceRoots>
                <compileSourceRoot>${project.build.testSourceDirectory}</compileSourceRoot>
                <!-- Finds the declared settings, operations and metrics. -->
                <compileSourceRoot>${project.basedir}/../distribution/src/reference/java</compileSourceRoot>
              </compileSourceRoots>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <patchbay.base>${project.build.directory}</patchbay.base>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <!-- The launcher is among the classes under test and writes its log under this directory. -->
            <patchbay.base>${project.build.directory}</patchbay.base>
            <patchbay.distribution>${maven.multiModuleProjectDirectory}/distribution/target/patchbay-${project.version}</patchbay.distribution>
            <!-- SdkIT builds plug-ins with the same Maven installation and settings. -->
            <sdk.maven.home>${maven.home}</sdk.maven.home>
            <sdk.maven.repository>${settings.localRepository}</sdk.maven.repository>
            <sdk.maven.settings>${session.request.userSettingsFile.path}</sdk.maven.settings>
            <java.protocol.handler.pkgs>org.ops4j.pax.url</java.protocol.handler.pkgs>
            <pax.exam.logging>none</pax.exam.logging>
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
      <!-- Adds the scenarios for fixed limits and bridges, and a ten-minute mix, to OverloadIT. -->
      <id>overload</id>
      <properties>
        <overload.mix.seconds>600</overload.mix.seconds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <overload.mix.seconds>${overload.mix.seconds}</overload.mix.seconds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Runs ClusterChaosIT with five nodes for ten minutes. -->
      <id>chaos</id>
      <properties>
        <chaos.nodes>5</chaos.nodes>
        <chaos.seconds>600</chaos.seconds>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-failsafe-plugin</artifactId>
            <configuration>
              <systemPropertyVariables>
                <chaos.nodes>${chaos.nodes}</chaos.nodes>
                <chaos.seconds>${chaos.seconds}</chaos.seconds>
              </systemPropertyVariables>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
