package dev.memdi.routing.guard;

import dev.memdi.access.Caller;
import dev.memdi.access.Verb;
import dev.memdi.routing.ShardCopy;
import java.util.function.Consumer;

/** A copy that ends when its reader loses the right to it. */
record GuardedCopy(ShardCopy copy, Caller caller) implements ShardCopy {
  @Override
  public long revision() {
    return copy.revision();
  }

  @Override
  public void next(Consumer<Next> whenDone) {
    if (caller.user().grants().allows(Verb.OPERATE)) {
      copy.next(whenDone);
    } else {
      copy.close();
      whenDone.accept(new Next.Lost(caller.user().denied(Verb.OPERATE, "").message()));
    }
  }

  @Override
  public void close() {
    copy.close();
  }
}
