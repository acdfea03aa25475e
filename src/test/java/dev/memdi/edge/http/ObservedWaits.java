package dev.memdi.edge.http;

import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.PinnedRouter;
import dev.memdi.routing.Router;
import dev.memdi.testing.Await;
import dev.memdi.testing.SharedClusters;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;

/** The router of the shared node, which shows its blocking calls to a test. */
public final class ObservedWaits extends PinnedRouter {
  public final BlockingQueue<BlockingCall> calls = new LinkedBlockingQueue<>();

  private final Router router = SharedClusters.oneNode().node(0).routers().byDefault();

  @Override
  protected Router delegate() {
    return router;
  }

  @Override
  public void block(BlockingCall call) {
    calls.add(call);
    router.block(call);
  }

  /** Returns the next call, once it has found nothing. */
  public BlockingCall nextWaiting() throws InterruptedException {
    BlockingCall call = calls.take();
    Await.that("the call waits", call::isWaiting);
    return call;
  }
}
