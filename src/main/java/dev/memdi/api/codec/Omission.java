package dev.memdi.api.codec;

import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.ArrayList;
import java.util.List;

/** What a leader has refused of a write for lack of room, and so has left out of its log. */
public sealed interface Omission {
  /** What remains of a write that is left out as a whole. */
  Operation.Steps NO_STEPS = new Operation.Steps(List.of(), List.of());

  record Whole() implements Omission {}

  /** The steps at these ascending positions. */
  record Steps(List<Integer> positions) implements Omission {}

  /** The outcome of the write as it was sent, given that of the part in the log. */
  default Outcome complete(Outcome ofRest, Refusal refusal) {
    if (!(this instanceof Steps(List<Integer> positions))) {
      return new Outcome.Refused(refusal);
    }
    if (!(ofRest instanceof Outcome.Done(Result.Many(List<Result> rest), var assurance))) {
      return ofRest;
    }
    List<Result> all = new ArrayList<>(rest);
    positions.forEach(position -> all.add(position, new Result.Failed(refusal)));
    return new Outcome.Done(new Result.Many(all), assurance);
  }
}
