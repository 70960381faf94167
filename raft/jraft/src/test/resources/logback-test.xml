<configuration>
  <appender name="out" class="ch.qos.logback.core.ConsoleAppender">
    <encoder><pattern>%d{HH:mm:ss.SSS} %-5level %thread %logger{20} %msg%n</pattern></encoder>
  </appender>
  <logger name="com.alipay" level="OFF"/>
  <logger name="io.netty" level="ERROR"/>
  <root level="WARN"><appender-ref ref="out"/></root>
</configuration>
