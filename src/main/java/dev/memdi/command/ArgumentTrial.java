package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.CommandCall;
import dev.memdi.api.Element;
import dev.memdi.api.Key;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Finds errors in the arguments of a command without any data. Commands parse while they run, so
 * this runs one on keys that do not exist, and stops it at its first write.
 */
public final class ArgumentTrial extends NoKeys {
  private static final String STOP = "ERR the dry run has ended";
  private static final Absent ABSENT = new Absent();

  /** The errors that only report a missing key. */
  private static final Pattern OF_MISSING_KEY =
      Pattern.compile(
          "NOGROUP |ERR (no such key|The XGROUP subcommand requires|new objects must be created"
              + "|could not perform this operation on a key)");

  private ArgumentTrial() {}

  /** The error that the call would get whatever its keys hold. */
  public static Optional<String> errorOf(DataCommand command, CommandCall call) {
    try {
      var _ = command.run(call, new ArgumentTrial());
      return Optional.empty();
    } catch (CommandException e) {
      return Optional.of(e.line())
          .filter(line -> !line.equals(STOP) && !OF_MISSING_KEY.matcher(line).lookingAt());
    }
  }

  @Override
  CommandException stop() {
    return new CommandException(STOP);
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
    return ABSENT;
  }

  /** A collection that does not exist, and each of its parts. */
  private static final class Absent implements CollectionView, CollectionView.Part {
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
      throw new CommandException(STOP);
    }

    @Override
    public void setDeadline(Bytes field, long deadline) {
      throw new CommandException(STOP);
    }

    @Override
    public void changed(Cause cause) {
      throw new CommandException(STOP);
    }

    @Override
    public long rank(Bytes name) {
      throw new CommandException(STOP);
    }

    @Override
    public Element at(long rank) {
      throw new CommandException(STOP);
    }

    @Override
    public void scan(
        @Nullable Bytes from, @Nullable Bytes to, boolean backward, Predicate<Element> visitor) {}

    @Override
    public void scanNames(
        @Nullable Bytes from, @Nullable Bytes to, boolean backward, NameVisitor visitor) {}

    @Override
    public List<Element> sample(long seed, long count, boolean distinct) {
      throw new CommandException(STOP);
    }

    @Override
    public @Nullable Bytes put(Bytes name, Bytes value) {
      throw new CommandException(STOP);
    }

    @Override
    public @Nullable Bytes remove(Bytes name) {
      throw new CommandException(STOP);
    }

    @Override
    public long removeRange(@Nullable Bytes from, @Nullable Bytes to) {
      throw new CommandException(STOP);
    }

    @Override
    public @Nullable Bytes end(boolean last) {
      return null;
    }
  }
}
