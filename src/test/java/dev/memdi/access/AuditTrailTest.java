package dev.memdi.access;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.Appender;
import ch.qos.logback.core.read.ListAppender;
import dev.memdi.access.AuditLog.Outcome;
import dev.memdi.api.Clock;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.ResourceLock;
import org.slf4j.LoggerFactory;

@ResourceLock("memdi.audit")
class AuditTrailTest {
  private static final Origin HOME = new Origin("resp", "192.0.2.1");

  private final Logger logger = (Logger) LoggerFactory.getLogger("memdi.audit");
  private final List<Appender<ILoggingEvent>> console = new ArrayList<>();
  private final Thread thread = Thread.currentThread();
  private final ListAppender<ILoggingEvent> appender =
      new ListAppender<>() {
        /** The nodes of other tests write to the same logger. */
        @Override
        protected void append(ILoggingEvent event) {
          if (Thread.currentThread() == thread) {
            super.append(event);
          }
        }
      };
  private final SimpleMeterRegistry meters = new SimpleMeterRegistry();
  private final Caller shop =
      new Caller(HOME, () -> new User("shop", List.of("writer"), Grants.NONE));
  private final AuditTrail audit =
      new AuditTrail(
          "node \"1\"",
          new Clock() {
            @Override
            public long nanos() {
              return 0;
            }

            @Override
            public long epochMillis() {
              return 1_000;
            }
          },
          false,
          meters);

  @BeforeEach
  void listen() {
    logger.iteratorForAppenders().forEachRemaining(console::add);
    appender.start();
    console.forEach(logger::detachAppender);
    logger.addAppender(appender);
  }

  @AfterEach
  void leave() {
    logger.detachAppender(appender);
    console.forEach(logger::addAppender);
  }

  private List<String> lines() {
    List<String> lines = appender.list.stream().map(ILoggingEvent::getFormattedMessage).toList();
    appender.list.clear();
    return lines;
  }

  @Test
  void aLineHasAnyKeyWholeButNotAnArgumentOfMegabytes() {
    String key = "k".repeat(65_536);
    audit.record(shop, "write", key, Outcome.DONE);
    assertThat(lines()).singleElement().asString().contains('"' + key + '"');

    audit.record(shop, "acl|getuser", "\0".repeat(4 << 20), Outcome.DONE);
    assertThat(lines().getFirst().length()).isLessThan(1 << 20);
  }

  @Test
  void stopRecordsEachUnfinishedActionOnceAsUnknown() {
    audit.begin(shop, "config|set", "maxmemory").accept(Outcome.DONE);
    var unfinished = audit.begin(shop, "acl|deluser", "guest");
    assertThat(lines()).singleElement().asString().contains("config|set", "\"done\"");

    audit.close();
    assertThat(lines()).singleElement().asString().contains("acl|deluser", "\"unknown\"");

    unfinished.accept(Outcome.DONE);
    assertThat(lines()).isEmpty();
  }

  @Test
  void longKeyOfADenialIsCut() {
    audit.record(shop, "write", "k".repeat(65_536), AuditLog.Outcome.DENIED);

    assertThat(audit.denials().getFirst().target()).hasSize(AuditTrail.MAX_DENIED + 1);
  }

  @Test
  void whatOperatorsDoIsALineOfJson() {
    audit.record(shop, "remove-node", "a\\b\n\u2028é", Outcome.DONE);
    assertThat(lines())
        .containsExactly(
            """
            {"time":"1970-01-01T00:00:01Z","node":"node \\"1\\"","user":"shop",\
            "address":"192.0.2.1","protocol":"resp","action":"remove-node",\
            "target":"a\\\\b\\u000a\\u2028é","outcome":"done"}\
            """);
    assertThat(audit.denials()).isEmpty();
  }

  @Test
  void denialsOfAnAddressShareALineUntilItIsWritten() {
    for (int i = 0; i < 3; i++) {
      audit.record(shop, "write", "default/" + i, Outcome.DENIED);
      audit.authenticationFailed(HOME, "");
    }
    assertThat(lines()).isEmpty();

    audit.flush();
    assertThat(lines())
        .satisfiesExactly(
            denied ->
                assertThat(denied).endsWith("\"default/0\",\"outcome\":\"denied\",\"count\":3}"),
            failed -> assertThat(failed).contains("\"sign-in\"").endsWith("\"count\":3}"));
    audit.flush();
    assertThat(lines()).isEmpty();
    assertThat(meters.counter("memdi.access.denials").count()).isEqualTo(3);
  }

  @Test
  void eachUserOfAnAddressHasALine() { // a proxy's address is that of all its users
    Caller ada = new Caller(HOME, () -> new User("ada", List.of("reader"), Grants.NONE));
    audit.record(shop, "write", "default/a", Outcome.DENIED);
    audit.record(ada, "write", "default/b", Outcome.DENIED);
    audit.record(shop, "write", "default/c", Outcome.DENIED);

    audit.flush();
    assertThat(lines())
        .satisfiesExactly(
            first -> assertThat(first).contains("\"user\":\"shop\"").endsWith("\"count\":2}"),
            second -> assertThat(second).contains("\"user\":\"ada\"").doesNotContain("count"));
  }

  @Test
  void theLastDenialsAreKeptAndNoMore() {
    for (int i = 0; i < 2 * AuditTrail.MAX_LINES; i++) {
      Caller caller = new Caller(new Origin("http", "address " + i), () -> User.NOBODY);
      audit.record(caller, "read", "default/" + i, Outcome.DENIED);
    }
    assertThat(audit.denials())
        .hasSize(AuditTrail.MAX_DENIALS)
        .first()
        .extracting(AuditLog.Entry::target)
        .isEqualTo("default/" + (2 * AuditTrail.MAX_LINES - 1));
    audit.flush();
    assertThat(lines())
        .hasSize(AuditTrail.MAX_LINES + 1)
        .last()
        .asString()
        .endsWith("\"count\":" + AuditTrail.MAX_LINES + "}");
  }
}
