<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>patchbay</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>distribution</artifactId>
  <packaging>pom</packaging>

  <name>Patchbay :: Distribution</name>
  <description>The runnable distribution as a directory, a tar.gz and a zip</description>

  <dependencies>
    <!-- lib/: the class path of the launcher -->
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.launcher</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.framework</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.log</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>slf4j-api</artifactId></dependency>
    <dependency><groupId>org.slf4j</groupId><artifactId>jul-to-slf4j</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-classic</artifactId></dependency>
    <dependency><groupId>ch.qos.logback</groupId><artifactId>logback-core</artifactId></dependency>

    <!-- lib/cli/: the command line -->
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.cli</artifactId></dependency>
    <dependency><groupId>info.picocli</groupId><artifactId>picocli</artifactId></dependency>

    <!-- system/: the bundles listed in the features -->
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.function</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.promise</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.util.converter</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.configadmin.plugin.interpolation</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.scr</artifactId></dependency>
    <dependency><groupId>org.apache.felix</groupId><artifactId>org.apache.felix.fileinstall</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-buffer</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-resolver</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-base</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-compression</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-http2</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-codec-haproxy</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-handler</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-unix-common</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-classes-epoll</artifactId></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-x86_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-transport-native-epoll</artifactId><classifier>linux-aarch_64</classifier></dependency>
    <dependency><groupId>io.netty</groupId><artifactId>netty-tcnative-classes</artifactId></dependency>
    <dependency><groupId>com.github.ben-manes.caffeine</groupId><artifactId>caffeine</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-annotations</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-core</artifactId></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId></dependency>
    <dependency><groupId>com.nimbusds</groupId><artifactId>nimbus-jose-jwt</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.wamp</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.api</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.json</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.support</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.expression</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.deployer</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.core</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.security</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.net.boringssl</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.http</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.webhook</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.store</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.cluster</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.store.replication</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.json</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.msgpack</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.cbor</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.ubjson</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.flatbuffers</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.serializer.bert</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.rawsocket</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.websocket</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.longpoll</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.transport.sse</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.staticfiles</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.migration</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.anonymous</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.password</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.wampcra</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.scram</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.cryptosign</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.trust</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.tls</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.jwt</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.endpoints</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.gateway.outbound</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.relay</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.oauth2server</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.identity.oidcclient</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.ticket</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.cookie</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.auth.oauth2</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.management.wamp</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.management.rest</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.console</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.gateway.rest</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.tracing</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.metrics</artifactId></dependency>

    <!-- system/: used only by "patchbay import" -->
    <dependency><groupId>org.yaml</groupId><artifactId>snakeyaml</artifactId></dependency>

    <!-- connectors/: optional plug-ins -->
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.kafka</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.mqtt</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.avro</artifactId></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.bridge.protobuf</artifactId></dependency>

    <!-- sdk/: copied from that module's target directory -->
    <dependency><groupId>io.patchbay</groupId><artifactId>sdk</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-assembly-plugin</artifactId>
        <configuration>
          <finalName>patchbay-${project.version}</finalName>
          <appendAssemblyId>false</appendAssemblyId>
          <attach>false</attach>
          <tarLongFileMode>posix</tarLongFileMode>
        </configuration>
        <executions>
          <execution>
            <id>folder</id>
            <phase>package</phase>
            <goals>
              <goal>single</goal>
            </goals>
            <configuration>
              <descriptors>
                <descriptor>src/assembly/folder.xml</descriptor>
              </descriptors>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <!-- Only for the unpacked directory, which runs on the build machine; the archives must be portable. -->
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <id>prepare</id>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${project.build.directory}/patchbay-${project.version}/bin/patchbay</executable>
              <arguments>
                <argument>prepare</argument>
              </arguments>
              <!-- Do not fail the build if the router cannot start; the script reports why no AOT cache was created. -->
              <successCodes>
                <successCode>0</successCode>
                <successCode>1</successCode>
              </successCodes>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Aggregate coverage report of all bundles: target/site/jacoco-aggregate. -->
      <id>checks</id>
      <activation>
        <property>
          <name>!quick</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <executions>
              <execution>
                <id>archives</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>
                    <descriptor>src/assembly/archives.xml</descriptor>
                  </descriptors>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <executions>
              <execution>
                <id>report-aggregate</id>
                <phase>verify</phase>
                <goals>
                  <goal>report-aggregate</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
