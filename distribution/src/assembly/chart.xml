<?xml version="1.0" encoding="UTF-8"?>
<assembly xmlns="http://maven.apache.org/ASSEMBLY/2.2.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance" xsi:schemaLocation="http://maven.apache.org/ASSEMBLY/2.2.0 https://maven.apache.org/xsd/assembly-2.2.0.xsd">
  <!-- The layout that "helm package" writes, so that the build needs no Helm. -->
  <id>chart</id>
  <formats>
    <format>tgz</format>
  </formats>
  <baseDirectory>patchbay</baseDirectory>
  <fileSets>
    <fileSet>
      <directory>src/helm/patchbay</directory>
      <outputDirectory/>
      <fileMode>0644</fileMode>
      <directoryMode>0755</directoryMode>
    </fileSet>
  </fileSets>
</assembly>
