package dev.memdi.command.bloom;

import dev.memdi.api.CollectionType;
import dev.memdi.command.DataType;
import dev.memdi.command.PieceConverter;
import java.util.Optional;

/** Bloom filters as a data type. */
public final class BloomType implements DataType {
  @Override
  public CollectionType type() {
    return CollectionType.BLOOM;
  }

  @Override
  public PieceConverter converter(long now) {
    return new BloomConverter();
  }

  @Override
  public Optional<RedisModule> module() {
    return Optional.of(new RedisModule("bf", 20600, "bf", "bloom", BloomCommands.rows()));
  }

  @Override
  public Optional<String> countCommand() {
    return Optional.of("BF.CARD");
  }

  @Override
  public Optional<String> infoCommand() {
    return Optional.of("BF.INFO");
  }

  @Override
  public Optional<String> unexportableName() {
    return Optional.of("Bloom filters");
  }
}
