package dev.memdi.edge.http;

import dev.memdi.api.Outcome;
import dev.memdi.routing.Submission;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.function.Consumer;

/** Answers when the test does. */
public final class HeldRouter extends StandInRouter {
  public final BlockingQueue<Consumer<Outcome>> held = new LinkedBlockingQueue<>();

  @Override
  public void submit(Submission submission) {
    held.add(submission.whenDone());
  }

  public void answer() throws InterruptedException {
    answer(held.take());
  }

  public static void answer(Consumer<Outcome> request) {
    request.accept(REFUSED);
  }
}
