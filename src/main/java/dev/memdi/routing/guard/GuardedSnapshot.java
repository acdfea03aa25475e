package dev.memdi.routing.guard;

import dev.memdi.access.Caller;
import dev.memdi.access.Verb;
import dev.memdi.raft.SnapshotExporter;
import dev.memdi.routing.ShardCopy;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;

/** A snapshot that closes when its reader loses the permission to read it. */
final class GuardedSnapshot implements ShardCopy {
  private final ShardCopy copy;
  private final Caller caller;
  private final Runnable atFirstRead;
  private final AtomicBoolean wasRead = new AtomicBoolean();

  GuardedSnapshot(ShardCopy copy, Caller caller, Runnable atFirstRead) {
    this.copy = copy;
    this.caller = caller;
    this.atFirstRead = atFirstRead;
  }

  @Override
  public long revision() {
    return copy.revision();
  }

  @Override
  public void next(Consumer<Next> whenDone) {
    if (mayRead(whenDone)) {
      copy.next(whenDone);
    }
  }

  @Override
  public void chunk(int number, Consumer<Piece> whenDone) {
    if (number == SnapshotExporter.NO_CHUNK || mayRead(whenDone)) {
      copy.chunk(number, whenDone);
    }
  }

  private boolean mayRead(Consumer<? super Next> otherwise) {
    if (!caller.user().grants().allows(Verb.OPERATE)) {
      copy.close();
      otherwise.accept(new Next.Lost(caller.user().denied(Verb.OPERATE, "").message()));
      return false;
    }
    if (!wasRead.getAndSet(true)) {
      atFirstRead.run();
    }
    return true;
  }

  @Override
  public void close() {
    copy.close();
  }
}
