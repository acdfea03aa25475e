package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.Cause;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Key;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The keys of a request that names none. Its command only runs to find the error in its arguments.
 */
sealed class NoKeys implements Keys permits ArgumentTrial {
  /** Ends the command when it uses a key. */
  CommandException stop() {
    return CommandException.syntax();
  }

  @Override
  public @Nullable CollectionType collectionType(Key key) {
    throw stop();
  }

  @Override
  public boolean exists(Key key) {
    throw stop();
  }

  @Override
  public long shardTime() {
    throw stop();
  }

  @Override
  public @Nullable Bytes string(Key key) {
    throw stop();
  }

  @Override
  public void setString(Key key, Bytes value, boolean keepsTtl, Cause cause) {
    throw stop();
  }

  @Override
  public @Nullable StringView stringView(Key key) {
    throw stop();
  }

  @Override
  public @Nullable StringView wholeString(Key key) {
    throw stop();
  }

  @Override
  public void editString(Key key, int length, List<StringView.Patch> patches, Cause cause) {
    throw stop();
  }

  @Override
  public void checkLength(Key key, long length) {
    throw stop();
  }

  @Override
  public boolean delete(Key key) {
    throw stop();
  }

  @Override
  public CollectionView collection(Key key, CollectionType type) {
    throw stop();
  }

  @Override
  public CollectionView replacement(Key key, CollectionType type) {
    throw stop();
  }

  @Override
  public ReplyValue.Blocked block(long timeoutMillis, List<Bytes> retry) {
    throw stop();
  }

  @Override
  public Outcome run(Step step) {
    throw stop();
  }

  @Override
  public void spend(long units) {}

  @Override
  public void hold(long count, long bytesEach) {}

  @Override
  public void setUse(Key key, boolean frequency, long amount) {}
}
