<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>patchbay</artifactId>
    <version>0.1.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>interop</artifactId>

  <name>Patchbay :: Interoperability</name>
  <description>Tests third-party clients against the built distribution</description>

  <properties>
    <!-- Tests only: there is nothing to install. -->
    <maven.install.skip>true</maven.install.skip>
  </properties>

  <dependencies>
    <!-- Enforces the build order -->
    <dependency><groupId>io.patchbay</groupId><artifactId>distribution</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>interop-autobahn-java</artifactId><version>${project.version}</version><type>pom</type><scope>test</scope><exclusions><exclusion><groupId>*</groupId><artifactId>*</artifactId></exclusion></exclusions></dependency>

    <dependency><groupId>io.patchbay</groupId><artifactId>brokers</artifactId><scope>test</scope></dependency>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testsupport</artifactId><scope>test</scope></dependency>
    <dependency><groupId>com.fasterxml.jackson.core</groupId><artifactId>jackson-databind</artifactId><scope>test</scope></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-failsafe-plugin</artifactId>
        <configuration>
          <systemPropertyVariables>
            <patchbay.distribution>${maven.multiModuleProjectDirectory}/distribution/target/patchbay-${project.version}</patchbay.distribution>
            <patchbay.interop.java>${project.basedir}/../interop-autobahn-java/target</patchbay.interop.java>
            <!-- TutorialIT downloads Kafka with the same Maven installation and settings. -->
            <tutorial.maven.home>${maven.home}</tutorial.maven.home>
            <tutorial.maven.repository>${settings.localRepository}</tutorial.maven.repository>
            <tutorial.maven.settings>${session.request.userSettingsFile.path}</tutorial.maven.settings>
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
</project>
