<configuration>
  <!-- Standard output is only for answers. Libraries log to standard error, by default only errors. -->
  <appender name="STDERR" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %logger{20}: %msg%n</pattern></encoder>
  </appender>
  <!-- This library logs stack traces even for errors that its callers handle. -->
  <logger name="com.github.dockerjava" level="${RAFT_LOG_LEVEL:-OFF}"/>
  <root level="${RAFT_LOG_LEVEL:-ERROR}">
    <appender-ref ref="STDERR"/>
  </root>
</configuration>
