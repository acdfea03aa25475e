package dev.memdi.routing;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Request;
import dev.memdi.api.codec.BurstDecoder;
import dev.memdi.api.codec.LoggedCommand;
import dev.memdi.config.Settings;
import dev.memdi.memory.Accounts;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A constant of {@link Hold} is all that numbering, timeouts and withdrawals need to know. */
class HoldTest {
  private static final Duration TIMEOUT = Duration.ofSeconds(1);

  private final List<Outcome> outcomes = new ArrayList<>();
  private final SessionCore core =
      new SessionCore(
          0,
          1,
          Settings.from(ConfigFactory.empty())::limits,
          1 << 20,
          new Latencies(),
          Accounts.replies(1 << 20, Runnable::run),
          _ -> {});
  private final PendingRequests requests = core.requests();

  @ParameterizedTest
  @EnumSource
  void floorPassesAHeldWriteOnlyIfItGetsANewNumber(Hold hold) {
    PendingOperation held = write();
    requests.hold(held, hold);
    write();
    assertThat(sent()).containsExactly(hold.renumbers ? "2 from 2" : "2 from 1");

    requests.release(held, hold);

    assertThat(sent()).containsExactly(hold.renumbers ? "3 from 2" : "1 from 1");
  }

  @ParameterizedTest
  @EnumSource
  void writeIsSentOnceAfterItsLastHold(Hold last) {
    PendingOperation held = write();
    EnumSet.allOf(Hold.class).forEach(hold -> requests.hold(held, hold));
    EnumSet.complementOf(EnumSet.of(last)).forEach(hold -> requests.release(held, hold));
    assertThat(sent()).isEmpty();

    requests.release(held, last);

    assertThat(sent()).containsExactly("2 from 2");
  }

  @ParameterizedTest
  @EnumSource
  void heldWriteEndsWithOneCertainRefusal(Hold hold) {
    PendingOperation held = write();
    requests.hold(held, hold);

    core.expire(TIMEOUT.toNanos());
    requests.withdraw(held, BlockingCall.CANCELLED);
    requests.release(held, hold);

    assertThat(outcomes)
        .containsExactly(
            new Outcome.Refused(hold.atTimeout == null ? BlockingCall.CANCELLED : hold.atTimeout));
    assertThat(sent()).isEmpty();
    assertThat(core.window().bytes()).isZero();
  }

  private PendingOperation write() {
    Operation set = Operation.Set.of(Key.utf8("k"), Bytes.utf8("v"));
    Request request = new Request(set, Ack.QUORUM, Consistency.LINEARIZABLE, TIMEOUT);
    assertThat(core.add(new Submission(request, outcomes::add), 0)).isEmpty();
    return requests.last();
  }

  private List<String> sent() {
    List<LoggedCommand> commands = new ArrayList<>();
    core.takeWrites(0).forEach(it -> new BurstDecoder(it.burst()).forEachRemaining(commands::add));
    return commands.stream()
        .map(LoggedCommand.Client.class::cast)
        .map(write -> write.sequence() + " from " + write.floor())
        .toList();
  }
}
