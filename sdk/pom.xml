<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 https://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>io.patchbay</groupId>
    <artifactId>patchbay</artifactId>
    <version>0.1.0</version>
  </parent>

  <artifactId>sdk</artifactId>
  <packaging>pom</packaging>

  <name>Patchbay :: SDK</name>
  <description>The Maven repository, Javadoc and project templates for plug-in authors</description>

  <dependencies>
    <dependency><groupId>io.patchbay</groupId><artifactId>io.patchbay.testkit</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>osgi.annotation</artifactId></dependency>
    <dependency><groupId>org.osgi</groupId><artifactId>org.osgi.service.component.annotations</artifactId></dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <executions>
          <execution>
            <phase>package</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <executable>${java.executable}</executable>
              <classpathScope>test</classpathScope>
              <arguments>
                <argument>-XX:TieredStopAtLevel=1</argument>
                <argument>-XX:+UseSerialGC</argument>
                <argument>-Dproject.version=${project.version}</argument>
                <argument>-Djava.release=${maven.compiler.release}</argument>
                <argument>-Dassertj.version=${assertj.version}</argument>
                <argument>-Dbnd.version=${bnd.version}</argument>
                <argument>-Djspecify.version=${jspecify.version}</argument>
                <argument>-Djunit.version=${junit.version}</argument>
                <argument>-Dosgi.annotation.version=${osgi.annotation.version}</argument>
                <argument>-Dosgi.service.component.version=${osgi.service.component.version}</argument>
                <argument>-Dslf4j.version=${slf4j.version}</argument>
                <argument>BuildSdk.java</argument>
                <classpath/>
              </arguments>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
