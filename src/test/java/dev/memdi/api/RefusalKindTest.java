package dev.memdi.api;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Refusal.Busy;
import dev.memdi.command.OwnRefusals;
import dev.memdi.memory.MemoryAccount;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** These texts are those of earlier releases, whose nodes and clients send and recognise them. */
class RefusalKindTest {
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          COMMAND_ERROR | the command failed: …
          DENIED        | access denied: …
          NO_KEYSPACE   | there is no keyspace …
          FROZEN        | the keyspace is frozen…
          WRONG_TYPE    | wrong type…
          NEEDS_LEADER  | … needs a leader: use a keyspace that is not leaderless
          SIBLINGS      | … versions: read them all, and write with their context
          NEEDS_CONTEXT | … needs a context, which a read of the key returns
          NOT_A_DECIMAL | the value of key '…' is not a decimal number
          OTHER         | …
          """)
  void kindHasItsReleasedText(RefusalKind kind, String text) {
    assertThat(kind.with("…").message()).isEqualTo(text);
    assertThat(RefusalKind.of(new Refusal.Invalid(text))).isEqualTo(kind);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "ERR this command needs too much work at once, and changed nothing: use smaller ranges or"
            + " counts, of at most 50000 elements",
        "ERR one write creates too many collections",
        "ERR this key has too many elements to be copied at once: copy it in ranges",
        "ERR the use of keys can't be read in a script or with a write",
        "ERR this list has no position left at this end: move its elements to a new list",
        "ERR Bad data format: …",
        "ERR … failed with an internal error …",
        "ERR … libraries: delete or merge some",
        "ERR …: start again with 0",
        "ERR …. It changed nothing"
      })
  void releasedErrorOfMemdiUndoesATransaction(String line) {
    assertThat(OwnRefusals.contains(Refusal.Invalid.ofCommand(line))).isTrue();
    assertThat(OwnRefusals.contains(Refusal.Invalid.ofCommand("ERR syntax error"))).isFalse();
  }

  /** Only its text travels, and the receiver compares it to decide whether to retry. */
  @Test
  void busyRefusalThatIsComparedKeepsItsText() {
    assertThat(Busy.FULL).isEqualTo(new Busy("the memory for data (memdi.limits.memory)"));
    assertThat(Busy.DISK_FULL)
        .isEqualTo(new Busy("the disk of a node (memdi.engine.disk-reserve)"));
    assertThat(Busy.QUOTA).isEqualTo(new Busy("the quota of the keyspace"));
    assertThat(Busy.RATE).isEqualTo(new Busy("the quota of the keyspace for writes per second"));
    assertThat(Busy.TRANSACTIONS).isEqualTo(new Busy("the queue of scripts and transactions"));
    assertThat(MemoryAccount.LENT)
        .isEqualTo(new Busy("the memory that a resharding leaves for large commands"));
    assertThat(MemoryAccount.LENT.message())
        .as("the command line looks for the whole message")
        .endsWith(" large commands is full: try again later");
  }

  @Test
  void usersTextAtTheEndDoesNotChangeTheKind() {
    String key = Refusal.Invalid.needsLeader("a key that").message();

    assertThat(Refusal.Invalid.denied("ann may not read " + key).isLackOfLeaders()).isFalse();
    assertThat(Refusal.Invalid.ofCommand("ERR " + key).isLackOfLeaders()).isFalse();
  }
}
