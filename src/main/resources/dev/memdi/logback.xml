<configuration>
  <statusListener class="ch.qos.logback.core.status.NopStatusListener"/>

  <!-- Logs go to standard error, because standard output is for the results of commands.
       memdi.node.name is a system property. It is read for each line, so it can be set after the
       configuration was read. -->
  <appender name="console" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="dev.memdi.node.PekkoAdviceFilter"/>
    <encoder>
      <pattern>%d{yyyy-MM-dd'T'HH:mm:ss.SSSXXX} %-5level [%replace(%property{memdi.node.name}){'^null$','-'}] %logger{36} - %msg%n</pattern>
    </encoder>
  </appender>

  <!-- With the environment variable MEMDI_LOG_FORMAT=json, each line is a JSON object. -->
  <property name="appender.json" value="json"/>
  <property name="appender.JSON" value="json"/>
  <appender name="json" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <filter class="dev.memdi.node.PekkoAdviceFilter"/>
    <encoder class="ch.qos.logback.classic.encoder.JsonEncoder">
      <withFormattedMessage>true</withFormattedMessage>
      <withMessage>false</withMessage>
      <withArguments>false</withArguments>
      <withContext>false</withContext>
      <withMDC>false</withMDC>
      <withNanoseconds>false</withNanoseconds>
      <withSequenceNumber>false</withSequenceNumber>
    </encoder>
  </appender>

  <logger name="dev.memdi" level="${memdi.log.level:-INFO}"/>

  <!-- At INFO, Pekko logs gossip, associations and heartbeats. memdi logs their consequences. -->
  <logger name="org.apache.pekko" level="${memdi.log.pekko.level:-WARN}"/>

  <!-- When a node dies, these loggers report each lost connection. memdi logs it once. -->
  <logger name="org.apache.pekko.stream.Materializer" level="${memdi.log.pekko.level:-ERROR}"/>
  <logger name="org.apache.pekko.remote.artery.Association" level="${memdi.log.pekko.level:-ERROR}"/>
  <logger name="org.apache.pekko.cluster.Cluster" level="${memdi.log.pekko.level:-ERROR}"/>

  <!-- Warn of each late heartbeat, as in every start on a busy machine. memdi logs when a node is unreachable. -->
  <logger name="org.apache.pekko.cluster.ClusterHeartbeat" level="${memdi.log.pekko.level:-ERROR}"/>
  <logger name="org.apache.pekko.remote.PhiAccrualFailureDetector" level="${memdi.log.pekko.level:-ERROR}"/>

  <!-- The code that opens a port logs in one line why it failed. -->
  <logger name="org.apache.pekko.io.TcpListener" level="OFF"/>

  <!-- When a log fails, its replica logs one line with the reason. -->
  <logger name="dev.memdi.durable.DurableLog" level="OFF"/>

  <!-- Warns of each client that reads too slowly to hear that its connection ends. -->
  <logger name="io.netty.handler.ssl.SslHandler" level="ERROR"/>

  <!-- Warns, with a stack trace, of each client that sends rubbish. The client gets the reason. -->
  <logger name="io.grpc.netty" level="ERROR"/>

  <!-- The audit log: each line is JSON and nothing else. -->
  <appender name="audit" class="ch.qos.logback.core.ConsoleAppender">
    <target>System.err</target>
    <encoder>
      <pattern>%msg%n</pattern>
    </encoder>
  </appender>
  <logger name="memdi.audit" level="INFO" additivity="false">
    <appender-ref ref="audit"/>
  </logger>

  <root level="WARN">
    <appender-ref ref="${appender.${MEMDI_LOG_FORMAT:-text}:-console}"/>
  </root>
</configuration>
