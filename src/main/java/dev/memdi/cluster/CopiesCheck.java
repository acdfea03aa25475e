package dev.memdi.cluster;

import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/** Rejects a node that has added or removed {@code copies}, since the keyspace would split. */
public final class CopiesCheck extends JoinCheck {
  /** The key of a node's leaderless keyspaces: {@code +NAME} with copies, else {@code -NAME}. */
  public static final String KEY = "memdi-copies";

  public CopiesCheck() {
    super(KEY);
  }

  @Override
  Optional<String> difference(String there, String here) {
    List<String> others = List.of(there.split(","));
    return Stream.of(here.split(","))
        .filter(it -> !it.isEmpty())
        .filter(it -> others.contains((it.startsWith("+") ? "-" : "+") + it.substring(1)))
        .findFirst()
        .map(it -> "only some nodes set copies for keyspace " + it.substring(1));
  }

  @Override
  String advice(String cluster, String own) {
    return difference(cluster, own).orElseThrow()
        + ". Undo the change, or stop all nodes before you start them with it";
  }
}
