package dev.memdi.linearizability;

import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import java.util.List;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/** The effect of a task on one key or a few, with the result that its client got. */
sealed interface CallPart {
  /** A revision that nobody told. */
  long UNTOLD = -1;

  /** The keys that it looks at or changes. */
  List<Integer> keys();

  /** Returns this part with its keys renumbered. */
  CallPart numbered(IntUnaryOperator anew);

  /** A condition that held. */
  record Check(int key, Condition condition) implements CallPart {
    @Override
    public List<Integer> keys() {
      return List.of(key);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Check(anew.applyAsInt(key), condition);
    }
  }

  /** A change that was done. {@code result} is null if its client got no response. */
  record Change(int key, Operation.Change change, @Nullable Result result, long revision)
      implements CallPart {
    @Override
    public List<Integer> keys() {
      return List.of(key);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Change(anew.applyAsInt(key), change, result, revision);
    }
  }

  /** An edit that only a step can do: a splice, a decimal addition, or a new TTL. */
  record Edit(int key, Step step, @Nullable Result result, long revision) implements CallPart {
    @Override
    public List<Integer> keys() {
      return List.of(key);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Edit(anew.applyAsInt(key), step, result, revision);
    }
  }

  /** A key was given what another one holds, which was deleted if it moved. */
  record Copy(int from, int to, Step.Copy step, @Nullable Result result, long revision)
      implements CallPart {
    @Override
    public List<Integer> keys() {
      return from == to ? List.of(from) : List.of(from, to);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Copy(anew.applyAsInt(from), anew.applyAsInt(to), step, result, revision);
    }

    boolean changes(int key) {
      return from != to && (key == to || step.move());
    }
  }

  /**
   * One step of a write without a response. Either all these parts were possible and done, or none
   * was done.
   */
  record Attempt(List<CallPart> parts) implements CallPart {
    @Override
    public List<Integer> keys() {
      return parts.stream().flatMap(part -> part.keys().stream()).distinct().toList();
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Attempt(parts.stream().map(part -> part.numbered(anew)).toList());
    }
  }

  /** A key was seen, or seen missing. {@code whole} is true if the result had its value and TTL. */
  record Look(int key, Result result, boolean whole, long revision) implements CallPart {
    @Override
    public List<Integer> keys() {
      return List.of(key);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Look(anew.applyAsInt(key), result, whole, revision);
    }
  }

  /** Between {@code least} and {@code most} of these keys existed. */
  record Population(List<Integer> keys, long least, long most) implements CallPart {
    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      return new Population(keys.stream().map(anew::applyAsInt).toList(), least, most);
    }
  }

  /**
   * Something about this key made the store refuse; {@code tried} are the parts of the operation
   * that concern the key. Whatever else the operation wanted, this is an observation of one key.
   */
  record Denied(int key, Refusal refusal, long revision, List<CallPart> tried) implements CallPart {
    @Override
    public List<Integer> keys() {
      return List.of(key);
    }

    @Override
    public CallPart numbered(IntUnaryOperator anew) {
      List<CallPart> numbered = tried.stream().map(part -> part.numbered(anew)).toList();
      return new Denied(anew.applyAsInt(key), refusal, revision, numbered);
    }

    /** Whether there are parts that would see the key as changed by the operation itself. */
    static boolean behind(List<CallPart> tried) {
      return tried.subList(0, tried.size() - 1).stream().anyMatch(Change.class::isInstance);
    }
  }
}
