package dev.memdi;

import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import dev.memdi.node.startup.WarmUpPace;
import dev.memdi.testing.Await;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;
import org.slf4j.LoggerFactory;

@Tag("cluster")
@Tag("long")
@Isolated("changes the level of a logger")
class BackgroundWarmUpTest {
  private static final String SCRATCH = "memdi-scratch";

  @Test
  void scratchNodeAnswersTheLoadSilentlyAndLeavesNoThread() throws Exception {
    Logger logger = (Logger) LoggerFactory.getLogger("dev.memdi");
    Level level = logger.getLevel();
    ListAppender<ILoggingEvent> log = new ListAppender<>();
    log.start();
    logger.addAppender(log);
    logger.setLevel(Level.INFO);
    AtomicInteger slices = new AtomicInteger();
    try {
      BackgroundWarmUp.train(
          new WarmUpPace(),
          () -> {
            assertThat(scratchThreads()).isNotEmpty();
            logger.info("a line of the real node");
            return slices.incrementAndGet() < 30; // more than the steps of a round
          });
    } finally {
      logger.detachAppender(log);
      logger.setLevel(level);
    }

    assertThat(log.list)
        .extracting(ILoggingEvent::getMessage)
        .containsOnly("a line of the real node");
    Await.until(
        "the end of the threads",
        () -> Await.unless(scratchThreads().isEmpty(), "left: " + scratchThreads()));
  }

  private static List<String> scratchThreads() {
    return Thread.getAllStackTraces().keySet().stream()
        .map(Thread::getName)
        .filter(name -> name.startsWith(SCRATCH))
        .toList();
  }
}
