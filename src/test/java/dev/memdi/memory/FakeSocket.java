package dev.memdi.memory;

import org.jspecify.annotations.Nullable;

/** A connection without a channel. Its tasks run at once. */
final class FakeSocket implements ConnectionAccount.Socket {
  final ConnectionAccount account;
  long readPerCheck;

  private final Runnable whenClosed;
  private long moved;

  FakeSocket(MemoryAccount node, Runnable whenClosed) {
    this.whenClosed = whenClosed;
    account = new ConnectionAccount(node, 0, this);
  }

  @Override
  public void onLoop(Runnable task) {
    task.run();
  }

  @Override
  public long moved() {
    return moved;
  }

  @Override
  public boolean awaitsReader() {
    moved += readPerCheck;
    return account.output() > 0;
  }

  @Override
  public void close(@Nullable Use use, long bytes) {
    whenClosed.run();
  }
}
