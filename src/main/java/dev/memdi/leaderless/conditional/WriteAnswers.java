package dev.memdi.leaderless.conditional;

import dev.memdi.api.Ack;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.leaderless.core.version.DotSet;
import java.util.function.Consumer;

/** Answers a write when enough replicas have it. */
public interface WriteAnswers {
  void done(Result result, DotSet writes, Ack ack, long deadline, Consumer<Outcome> whenDone);
}
