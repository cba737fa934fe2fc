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

  <profiles>
    <profile>
      <!-- Fails if the API is incompatible with that of the distribution in the directory api.baseline. -->
      <id>api-baseline</id>
      <activation>
        <property>
          <name>api.baseline</name>
        </property>
      </activation>
      <properties>
        <api.baseline.version>${project.version}</api.baseline.version>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>cmp</goal>
                </goals>
                <configuration>
                  <oldVersions>
                    <file implementation="japicmp.maven.ConfigurationFile"><path>${api.baseline}/lib/io.patchbay.wamp-${api.baseline.version}.jar</path></file>
                    <file implementation="japicmp.maven.ConfigurationFile"><path>${api.baseline}/lib/io.patchbay.api-${api.baseline.version}.jar</path></file>
                  </oldVersions>
                  <newVersions>
                    <file implementation="japicmp.maven.ConfigurationFile"><path>${project.basedir}/../bundles/platform/io.patchbay.wamp/target/io.patchbay.wamp-${project.version}.jar</path></file>
                    <file implementation="japicmp.maven.ConfigurationFile"><path>${project.basedir}/../bundles/platform/io.patchbay.api/target/io.patchbay.api-${project.version}.jar</path></file>
                  </newVersions>
                  <parameter>
                    <skipPomModules>false</skipPomModules>
                    <onlyModified>true</onlyModified>
                    <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                    <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                  </parameter>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
