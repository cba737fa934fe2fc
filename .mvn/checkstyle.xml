<?xml version="1.0"?>
<!DOCTYPE module PUBLIC "-//Checkstyle//DTD Checkstyle Configuration 1.3//EN" "https://checkstyle.org/dtds/configuration_1_3.dtd">
<!-- Only rules that the formatter and compiler do not already enforce. -->
<module name="Checker">
  <property name="charset" value="UTF-8"/>
  <module name="JavadocPackage"/>
  <module name="RegexpSingleline">
    <property name="format" value="\b(TODO|FIXME|XXX)\b(?! #\d+)"/>
    <property name="message" value="A TODO names its issue: TODO #7"/>
  </module>
  <module name="RegexpSingleline">
    <property name="format" value="^\s*\*\s*@author\b"/>
    <property name="message" value="Authors are in the history"/>
  </module>
  <module name="TreeWalker">
    <module name="AvoidStarImport"/>
    <module name="TypeName">
      <property name="format" value="^(?!I[A-Z][a-z]|Abstract|Default)(?!.*(Impl|Utils|Util|Helper)$)[A-Z][A-Za-z0-9_]*$"/>
      <message key="name.invalidPattern" value="{0}: name a type by what sets it apart, not Impl, Util, Helper, Abstract, Default or I…"/>
    </module>
    <module name="NeedBraces"/>
  </module>
</module>
