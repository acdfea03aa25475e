package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.Subscribed;
import dev.memdi.command.scan.Cursors;
import dev.memdi.memory.MemoryAccount;
import java.util.List;
import java.util.Optional;

/** The services of a node that scripts need besides keys. Several threads call it. */
public interface ScriptHost {
  /** The row of a command in the table of the node. */
  Optional<? extends CommandInfo> command(List<Bytes> arguments);

  /** The reply to {@code COMMAND COUNT}. */
  int commandCount();

  /** The feature level for the commands of a script. */
  int level();

  Cursors cursors();

  MemoryAccount account();

  /** The refusal of a step that is over a limit of the node, such as the length of keys. */
  Optional<Refusal> refuse(Step step);

  /** The text of {@code INFO}; empty if this node does not serve the Redis protocol. */
  Optional<String> info(List<Bytes> arguments, boolean detailed);

  /** The reply to {@code PUBLISH}. */
  long subscribers(boolean sharded, Bytes channel);

  /** The number of clients that are subscribed to exactly this name. */
  long subscribers(Subscribed kind, Bytes name);

  /** The names that have a subscriber, in any order. */
  List<Bytes> subscriptions(Subscribed kind);

  /** The reply to {@code PUBSUB NUMPAT}. */
  int countPatterns();

  /** Makes {@link #whenShared} wait for all that this node has sent, such as a cursor. */
  void awaitPeers();

  /** Runs {@code then} when other nodes have the messages and cursors of committed scripts. */
  void whenShared(Runnable then);

  /** Sends a message, after the script's writes are committed. */
  void publish(boolean sharded, Bytes channel, Bytes message);

  /** Whether scripts have published large messages, and too many still wait to be sent. */
  boolean publishesTooFast();

  /** Counts a command of a committed script. Rejected calls are not among {@code calls}. */
  void countCalls(String command, int calls, int rejected, int failed);

  /** Counts errors that a committed script has caught. */
  void countErrors(String code, int times);
}
