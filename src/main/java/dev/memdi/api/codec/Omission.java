package dev.memdi.api.codec;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import java.util.ArrayList;
import java.util.List;

/**
 * What a leader has refused of a write for lack of room, and so has left out of its log.
 *
 * @param positions those of the refused steps, ascending; none if the whole write is refused
 */
public record Omission(List<Integer> positions) {
  /** The outcome of the write as it was sent, given that of the part in the log. */
  Outcome complete(Outcome ofRest, Refusal refusal) {
    if (positions.isEmpty()) {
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
