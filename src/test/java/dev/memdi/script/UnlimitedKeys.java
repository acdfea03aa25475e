package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.command.ScriptKeys;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;

/** Keys for scripts that run without a batch: they have no limits, and report nothing. */
interface UnlimitedKeys extends ScriptKeys {
  @Override
  default Outcome runEvenIfFull(Step step) {
    return run(step);
  }

  @Override
  default void starts(int database, List<Bytes> arguments) {}

  @Override
  default DrawnKey draw(Bytes prefix, long seed) {
    return DrawnKey.among(names(prefix, Optional.empty(), Integer.MAX_VALUE), seed);
  }

  @Override
  default void mayWrite() {}

  @Override
  default boolean hasWritten() {
    return false;
  }

  @Override
  default Optional<Refusal.Busy> lackOfRoom() {
    return Optional.empty();
  }

  @Override
  default Optional<WriteBounds> bounds() {
    return Optional.empty();
  }

  @Override
  default long held() {
    return 0;
  }

  @Override
  default void hold(long bytes) {}

  @Override
  default void lapEnded() {}

  @Override
  default OptionalLong stepsLeft() {
    return OptionalLong.empty();
  }

  @Override
  default boolean isOnEventLoop() {
    return false;
  }

  @Override
  default void countAfterCommit(Runnable count) {
    count.run();
  }
}
