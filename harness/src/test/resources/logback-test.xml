<configuration>
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20}: %msg%n</pattern></encoder>
  </appender>
  <!-- It logs errors that its callers handle, such as a failed pull. -->
  <logger name="com.github.dockerjava" level="OFF"/>
  <root level="ERROR">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
