package dev.memdi.command.document;

import dev.memdi.api.CollectionType;
import dev.memdi.command.DataType;
import dev.memdi.command.PieceConverter;
import java.util.Optional;

/** JSON documents as a data type. */
public final class DocumentType implements DataType {
  @Override
  public CollectionType type() {
    return CollectionType.JSON;
  }

  @Override
  public PieceConverter converter(long now) {
    return new DocumentConverter();
  }

  @Override
  public Optional<RedisModule> module() {
    return Optional.of(new RedisModule("ReJSON", 20600, "json", "json", DocumentCommands.rows()));
  }
}
