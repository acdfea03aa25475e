package dev.memdi.store.transaction;

import dev.memdi.api.CommandCall;
import dev.memdi.api.Outcome;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * The outcome of a request in a batch, with the numbers that its edge gave to the request.
 *
 * @param provisional whether it has {@linkplain PendingRevisions pending revisions}
 * @param pops those of its pops with tickets that have taken something. The home keeps them.
 */
public record BatchAnswer(
    long incarnation,
    long floor,
    long sequence,
    Outcome outcome,
    boolean provisional,
    List<Pop> pops) {
  /** A pop, and its position among the request's steps. The outcome has its elements. */
  public record Pop(int step, CommandCall call) {}

  /** The {@link #pops} of a request with these steps. */
  public static List<Pop> popsOf(List<Step> steps, Outcome outcome) {
    List<Pop> pops = new ArrayList<>();
    for (int i = 0; i < steps.size(); i++) {
      if (Popped.hasTicket(steps.get(i)) && Popped.of(steps.get(i), i, outcome) != null) {
        pops.add(new Pop(i, ((Step.Call) steps.get(i)).call()));
      }
    }
    return pops;
  }

  public List<Popped> popped() {
    return pops.isEmpty()
        ? List.of()
        : pops.stream()
            .map(pop ->
                Objects.requireNonNull(Popped.of(new Step.Call(pop.call, true), pop.step, outcome)))
            .toList();
  }

  /** The answer with its final outcome. */
  public BatchAnswer with(Outcome other) {
    return new BatchAnswer(incarnation, floor, sequence, other, false, List.of());
  }
}
