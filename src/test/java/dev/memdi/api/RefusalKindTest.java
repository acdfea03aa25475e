package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal.Busy;
import dev.memdi.api.Refusal.Invalid;
import dev.memdi.api.Refusal.TooLarge;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.OutcomeCodec;
import dev.memdi.api.resharding.Retirement;
import dev.memdi.api.resharding.ShardGeneration;
import dev.memdi.command.CommandException;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These bytes are those of 0.6.0. Snapshots have them, and its nodes and clients read them. */
class RefusalKindTest {
  private static final int REFUSED = 2;
  private static final int TOO_LARGE = 4;
  private static final int BUSY = 7;
  private static final int UNAVAILABLE = 8;
  private static final int INVALID = 9;
  private static final Key KEY = Key.utf8("k");
  private static final ShardGeneration SUCCESSOR = new ShardGeneration(1024, 8);

  private record Sample(Refusal refusal, int tag, String text) {}

  private static Sample sample(RefusalKind kind) {
    return switch (kind) {
      case OTHER -> invalid(kind.with("no"), "no");
      case COMMAND_ERROR -> invalid(Invalid.ofCommand("ERR no"), "the command failed: ERR no");
      case OWN_ERROR ->
          invalid(
              Invalid.ofCommand("ERR no" + OwnRefusals.SCRIPT_LIMIT),
              "the command failed: ERR no. It changed nothing");
      case LIMIT_ERROR ->
          invalid(
              Invalid.ofCommand(OwnRefusals.NOT_IN_SCRIPTS + "a'" + OwnRefusals.SCRIPT_LIMIT),
              "the command failed: ERR the script calls 'a'. It changed nothing");
      case SHARED_LIMIT_ERROR ->
          invalid(
              Invalid.ofCommand("ERR 5" + OwnRefusals.NO_STEPS_LEFT),
              "the command failed: ERR 5 steps: send this one on its own. It changed nothing");
      case NO_SUCH_INDEX -> invalid(kind.with("i"), "the command failed: i: no such index");
      case LARGE_SEARCH ->
          invalid(kind.with("5"), "the command failed: The results of one shard need more than 5");
      case DENIED -> invalid(Invalid.denied("no"), "access denied: no");
      case NO_KEYSPACE -> invalid(Invalid.noKeyspace("a"), "there is no keyspace 'a'");
      case FROZEN -> invalid(kind.with(": no"), "the keyspace is frozen: no");
      case STANDBY -> invalid(kind.with(": no"), "this cluster is a standby: no");
      case WRONG_TYPE ->
          invalid(
              Invalid.wrongType(KEY, CollectionType.HASH),
              "wrong type: the key 'k' holds a hash; the Redis command HGETALL reads it");
      case NEEDS_LEADER ->
          invalid(
              Invalid.needsLeader("it"),
              "it needs a leader: use a keyspace that is not leaderless");
      case SIBLINGS ->
          invalid(
              Invalid.siblings(KEY, 2),
              "key 'k' has 2 versions: read them all, and write with their context");
      case NEEDS_CONTEXT ->
          invalid(
              Invalid.needsContext(KEY),
              "a write of key 'k' needs a context, which a read of the key returns");
      case NOT_A_DECIMAL -> invalid(kind.with("k"), "the value of key 'k' is not a decimal number");
      case TOO_MANY_COLLECTIONS -> invalid(kind.with(""), "one write creates too many collections");
      default -> sampleOfOtherCase(kind);
    };
  }

  private static Sample sampleOfOtherCase(RefusalKind kind) {
    return switch (kind) {
      case LARGE_KEY -> tooLarge(kind, "the key");
      case LARGE_PREFIX -> tooLarge(kind, "the prefix");
      case LARGE_VALUE -> tooLarge(kind, "the value");
      case LARGE_FIELD -> tooLarge(kind, "the field");
      case LARGE_MEMBER -> tooLarge(kind, "the member");
      case LARGE_LEADERLESS_WRITE -> tooLarge(kind, "the write to a leaderless keyspace");
      case LARGE_MEMORY -> tooLarge(kind, "the command's memory");
      case LARGE_GROWTH -> tooLarge(kind, "memdi.limits.memory is nearly used up, and the growth");
      case OVER_ALLOWANCE -> tooLarge(kind, "an answer without a reservation");
      case FULL -> new Sample(Busy.FULL, BUSY, "the memory for data (memdi.limits.memory)");
      case DISK_FULL ->
          new Sample(Busy.DISK_FULL, BUSY, "the disk of a node (memdi.engine.disk-reserve)");
      case QUOTA -> new Sample(Busy.QUOTA, BUSY, "the quota of the keyspace");
      case RATE -> new Sample(Busy.RATE, BUSY, "the quota of the keyspace for writes per second");
      case TRANSACTIONS ->
          new Sample(Busy.TRANSACTIONS, BUSY, "the queue of scripts and transactions");
      case LENT ->
          new Sample(kind.busy(), BUSY, "the memory that a resharding leaves for large commands");
      case REPLY_DROPPED -> new Sample(kind.busy(), BUSY, "the memory for replies");
      case NO_REPLICA ->
          unavailable(kind, "this node has no replica of the shard, or is still receiving it");
      case NO_CATALOG -> unavailable(kind, "this node has no replica of the rebuilt catalog yet");
      case NEEDS_UPGRADE ->
          unavailable(
              kind, "a node has an earlier version without this command: upgrade all nodes first");
      case PAUSED ->
          unavailable(kind, "clients are paused: wait, or end the pause with CLIENT UNPAUSE");
      case RETIRED ->
          new Sample(
              Retirement.refusal(SUCCESSOR),
              UNAVAILABLE,
              "the keyspace was resharded: retry at generation 1024x8");
      case WAIT_TIMED_OUT -> unavailable(kind, "the wait has timed out");
      case WAIT_CANCELLED -> unavailable(kind, "the wait was cancelled");
      case CANCELLED_BY_APPLICATION -> unavailable(kind, "the application has cancelled the wait");
      default -> throw new AssertionError("add a sample of " + kind);
    };
  }

  @ParameterizedTest
  @EnumSource
  void kindHasItsReleasedBytesAndIsReadFromThem(RefusalKind kind) {
    Sample sample = sample(kind);
    ByteWriter released = new ByteWriter();
    released.putByte(REFUSED);
    released.putByte(sample.tag);
    released.putText(sample.text);
    if (sample.tag == TOO_LARGE) {
      released.putSigned(5);
      released.putSigned(4);
    }

    assertThat(sample.refusal.kind()).isEqualTo(kind);
    assertThat(encoded(sample.refusal)).isEqualTo(released.toBytes());
    assertThat(decoded(released.toBytes())).isEqualTo(sample.refusal);
  }

  @Test
  void commandLineFindsTheLoanByItsWholeMessage() {
    assertThat(RefusalKind.LENT.busy().message())
        .endsWith(" large commands is full: try again later");
  }

  @ParameterizedTest
  @EnumSource
  void heldTypeArrives(CollectionType type) {
    Invalid arrived = (Invalid) sent(Invalid.wrongType(KEY, type));

    assertThat(arrived.heldType()).contains(type);
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "k", "a' holds a set"})
  void keyOfAWrongTypeArrives(String name) {
    Invalid arrived = (Invalid) sent(Invalid.notCollection(Key.utf8(name)));

    assertThat(arrived.shownKey()).isEqualTo(Key.utf8(name).toString());
  }

  @Test
  void programsFindTheSettingByTheText() {
    assertThat(TooLarge.setting("the key")).isEqualTo("memdi.limits.key");
  }

  @Test
  void successorArrives() {
    assertThat(Retirement.successorIn(sent(Retirement.refusal(SUCCESSOR)))).contains(SUCCESSOR);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          COMMAND_ERROR      | ERR syntax error
          LIMIT_ERROR        | ERR this command needs too much work at once, and changed nothing: use smaller ranges or counts, of at most 50000 elements
          OWN_ERROR          | ERR this key has too many elements to be copied at once: copy it in ranges
          OWN_ERROR          | ERR the use of keys can't be read in a script or with a write
          OWN_ERROR          | ERR this list has no position left at this end: move its elements to a new list
          OWN_ERROR          | ERR Bad data format: …
          OWN_ERROR          | ERR … failed with an internal error …
          OWN_ERROR          | ERR … libraries: delete or merge some
          OWN_ERROR          | ERR …: start again with 0
          OWN_ERROR          | ERR …. It changed nothing
          LIMIT_ERROR        | ERR …, or raise memdi.scripts.max-steps. It changed nothing
          SHARED_LIMIT_ERROR | ERR one write creates too many collections
          SHARED_LIMIT_ERROR | ERR … steps: send this one on its own. It changed nothing
          """)
  void releasedErrorOfMemdiUndoesATransaction(RefusalKind kind, String line) {
    Invalid error = Invalid.ofCommand(line);

    assertThat(error.kind()).isEqualTo(kind);
    assertThat(error.commandError()).contains(line);
    assertThat(OwnRefusals.contains(error)).isEqualTo(kind != RefusalKind.COMMAND_ERROR);
    assertThat(OwnRefusals.isOfSharedLimit(error))
        .isEqualTo(kind == RefusalKind.SHARED_LIMIT_ERROR);
    assertThat(sent(error)).isEqualTo(error);
  }

  static Stream<String> markers() {
    return Stream.of(RefusalKind.values()).map(kind -> sample(kind).text);
  }

  @ParameterizedTest
  @MethodSource("markers")
  void usersTextDoesNotChangeTheKindOrTheFields(String marker) {
    Key key = Key.utf8(marker);
    List<Refusal> made =
        List.of(
            Invalid.denied("ann may not read " + marker),
            Invalid.noKeyspace(marker),
            Invalid.notCollection(key),
            Invalid.wrongType(key, CollectionType.SET),
            Invalid.siblings(key, 2),
            Invalid.needsContext(key),
            RefusalKind.NOT_A_DECIMAL.with(marker),
            new TooLarge("the value of key '%s'".formatted(key), 5, 4, RefusalKind.LARGE_VALUE));

    assertThat(made).allSatisfy(refusal -> assertThat(sent(refusal)).isEqualTo(refusal));
    assertThat(CommandException.own(marker).line()).isEqualTo("ERR " + marker);
  }

  @ParameterizedTest
  @MethodSource("markers")
  void errorOfAScriptRemainsTheErrorOfACommand(String marker) {
    Invalid arrived = (Invalid) sent(Invalid.ofCommand(marker));

    assertThat(arrived.commandError()).contains(marker);
    assertThat(arrived.heldType()).isEmpty();
  }

  private static Sample invalid(Invalid refusal, String text) {
    return new Sample(refusal, INVALID, text);
  }

  private static Sample tooLarge(RefusalKind kind, String text) {
    return new Sample(kind.tooLarge(5, 4), TOO_LARGE, text);
  }

  private static Sample unavailable(RefusalKind kind, String text) {
    return new Sample(kind.unavailable(), UNAVAILABLE, text);
  }

  private static Refusal sent(Refusal refusal) {
    return decoded(encoded(refusal));
  }

  private static Bytes encoded(Refusal refusal) {
    ByteWriter out = new ByteWriter();
    OutcomeCodec.write(new Outcome.Refused(refusal), out);
    return out.toBytes();
  }

  private static Refusal decoded(Bytes bytes) {
    return ((Outcome.Refused) OutcomeCodec.read(new ByteReader(bytes))).refusal();
  }
}
