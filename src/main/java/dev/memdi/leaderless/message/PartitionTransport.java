package dev.memdi.leaderless.message;

/** Sends messages to the same partition on other nodes. They may be lost. */
public interface PartitionTransport {
  void send(String address, PartitionMessage message);

  /** Whether large messages are still on their way to that node. */
  default boolean isSending(String address) {
    return false;
  }
}
