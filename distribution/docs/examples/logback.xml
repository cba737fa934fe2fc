<?xml version="1.0" encoding="UTF-8"?>
<!-- Changes are applied within 10 seconds, without a restart. -->
<configuration scan="true" scanPeriod="10 seconds">
  <variable name="LOG_DIR" value="${patchbay.base:-.}/log"/>

  <!-- %kvp: key-value pairs of the log event, such as realm and session. -->
  <variable name="PATTERN" value="%d{HH:mm:ss.SSS} %-5level [%thread] %logger{24} - %msg %kvp%n"/>

  <appender name="CONSOLE" class="ch.qos.logback.core.ConsoleAppender">
    <encoder>
      <pattern>${PATTERN}</pattern>
    </encoder>
  </appender>

  <appender name="FILE" class="ch.qos.logback.core.rolling.RollingFileAppender">
    <file>${LOG_DIR}/patchbay.log</file>
    <rollingPolicy class="ch.qos.logback.core.rolling.SizeAndTimeBasedRollingPolicy">
      <fileNamePattern>${LOG_DIR}/patchbay.%d{yyyy-MM-dd}.%i.log.gz</fileNamePattern>
      <maxFileSize>50MB</maxFileSize>
      <maxHistory>14</maxHistory>
      <totalSizeCap>1GB</totalSizeCap>
    </rollingPolicy>
    <!-- For one JSON object a line, replace this encoder by <encoder class="ch.qos.logback.classic.encoder.JsonEncoder"/>. -->
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%thread] %logger - %msg %kvp%n</pattern>
    </encoder>
  </appender>

  <root level="INFO">
    <appender-ref ref="CONSOLE"/>
    <appender-ref ref="FILE"/>
  </root>
</configuration>
