package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Element;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds errors in the arguments of a command without any data. Commands parse while they run, so
 * this runs one on keys that do not exist, and stops it at its first write.
 */
public final class ArgumentTrial extends NoKeys {
  private final CommandException stop = new CommandException("ERR the dry run has ended");
  private final Absent absent = new Absent();

  private ArgumentTrial() {}

  /** The error that the call would get whatever its keys hold. */
  public static Optional<String> errorOf(DataCommand command, CommandCall call) {
    ArgumentTrial trial = new ArgumentTrial();
    try {
      var _ = command.run(call, trial);
      return Optional.empty();
    } catch (CommandException e) {
      return e.equals(trial.stop) || e.isOfMissingKey() ? Optional.empty() : Optional.of(e.line());
    }
  }

  @Override
  CommandException stop() {
    return stop;
  }

  @Override
  public @Nullable CollectionType collectionType(Key key) {
    return null;
  }

  @Override
  public long shardTime() {
    return 0;
  }

  @Override
  public CollectionView collection(Key key, CollectionType type) {
    return absent;
  }

  /** A collection that does not exist, and each of its parts. */
  private final class Absent implements CollectionView, CollectionView.Part {
    @Override
    public boolean exists() {
      return false;
    }

    @Override
    public Part part(int number) {
      return this;
    }

    @Override
    public long size() {
      return 0;
    }

    @Override
    public @Nullable Bytes get(Bytes name) {
      return null;
    }

    @Override
    public long deadline(Bytes field) {
      throw stop;
    }

    @Override
    public void setDeadline(Bytes field, long deadline) {
      throw stop;
    }

    @Override
    public void changed(Cause cause) {
      throw stop;
    }

    @Override
    public long rank(Bytes name) {
      throw stop;
    }

    @Override
    public Element at(long rank) {
      throw stop;
    }

    @Override
    public void walk(
        @Nullable Bytes from,
        @Nullable Bytes to,
        boolean backward,
        Predicate<ElementSlice> visitor) {}

    @Override
    public List<Element> sample(long seed, long count, boolean distinct) {
      throw stop;
    }

    @Override
    public @Nullable Bytes put(Bytes name, Bytes value) {
      throw stop;
    }

    @Override
    public @Nullable Bytes remove(Bytes name) {
      throw stop;
    }

    @Override
    public long removeRange(@Nullable Bytes from, @Nullable Bytes to) {
      throw stop;
    }

    @Override
    public @Nullable Bytes end(boolean last) {
      return null;
    }
  }
}
