package dev.memdi.routing.generation;

import dev.memdi.api.Refusal;
import dev.memdi.routing.BlockingCall;

/** Blocks a call in the serving generation, and again in the successor if that one retires. */
record RoutedCall(BlockingCall call, GenerationSwitch generations)
    implements GenerationSwitch.Routed {
  void start() {
    call.whenRetired(successor -> {
      generations.follow(successor);
      generations.route(this, false);
    });
    generations.route(this, false);
  }

  @Override
  public void sendTo(GenerationRouter target) {
    target.delegate().block(call);
  }

  @Override
  public boolean hasExpired(long now) {
    return call.hasExpired(now);
  }

  @Override
  public void refuse(Refusal refusal) {
    call.expire();
  }

  @Override
  public void queued(long now) {}
}
