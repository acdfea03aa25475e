package dev.memdi.command;

import dev.memdi.api.CollectionType;
import java.util.List;
import java.util.Optional;

/** What code outside of a collection type's package needs to know about that type. */
public interface DataType {
  /**
   * The module that has the type's commands in Redis. Clients look for its name and version.
   *
   * @param group the group of the commands in Redis' documentation
   * @param category their ACL category
   */
  record RedisModule(
      String name, int version, String group, String category, List<DataCommand> commands) {}

  CollectionType type();

  /** A converter for one collection, whose fields' TTLs count from the Unix time {@code now}. */
  PieceConverter converter(long now);

  /** Empty for the types of Redis' core. */
  default Optional<RedisModule> module() {
    return Optional.empty();
  }

  /** The command that counts the elements, such as {@code HLEN}. */
  default Optional<String> countCommand() {
    return Optional.empty();
  }

  /** The command that describes a value, if its elements can't be listed. */
  default Optional<String> infoCommand() {
    return Optional.empty();
  }

  /** What an export calls these keys if Redis can't load their dumps; empty if it can. */
  default Optional<String> unexportableName() {
    return Optional.empty();
  }

  /** Whether a restore would corrupt the value if it replaced an element that a client changed. */
  default boolean elementsDependOnEachOther() {
    return true;
  }
}
