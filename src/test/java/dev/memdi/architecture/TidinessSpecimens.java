package dev.memdi.architecture;

import java.util.List;

/** Names that say nothing, a package without its annotation, cycles, and fragile methods. */
final class TidinessSpecimens {
  static final String UNMARKED_PACKAGE = "dev.memdi.store.unmarked";

  private static final String NAMES = "NAMES_SAY_WHAT_A_CLASS_DOES";

  private TidinessSpecimens() {}

  static List<Specimen> all() {
    return new Specimens("Mess")
        .innocent("dev.memdi.raft", "ImplicitCommonality", "")
        .innocent("dev.memdi.raft", "Mastered", "")
        .breaking(NAMES, "dev.memdi.raft", "ShardManager", "")
        .breaking(NAMES, "dev.memdi.raft", "HelpersOfStores", "interface HelperOf {}")
        .breaking(NAMES, "dev.memdi.raft", "ByteUtils", "")
        .breaking(NAMES, "dev.memdi.raft", "ByteUtilities", "")
        .breaking(NAMES, "dev.memdi.raft", "CommonThings", "")
        .breaking(NAMES, "dev.memdi.raft", "StoreImpl", "")
        .breaking(NAMES, "dev.memdi.raft", "MasterElection", "")
        .breaking(NAMES, "dev.memdi.raft", "Outer", "static class SlaveNode {}")
        .breaking(NAMES, "dev.memdi.raft.util", "Bits", "")
        .innocent("dev.memdi.raft", "Saves", "interface Listener { default void saved() {} }")
        .innocent("dev.memdi.raft", "Saver", "interface Disk { default void save() { notify(); } }")
        .breaking(
            "NO_DEFAULT_METHOD_IS_EMPTY",
            "dev.memdi.raft",
            "interface Disk { default void save() {} }")
        .breaking("EVERY_PACKAGE_IS_NULL_MARKED", UNMARKED_PACKAGE, "")
        .breaking(
            "FREE_SPACE_IS_KNOWN_IN_A_CHROOT",
            "dev.memdi.node",
            """
            Object f(java.nio.file.Path data) throws java.io.IOException {
              return java.nio.file.Files.getFileStore(data);
            }
            """)
        .breaking(
            "ONLY_CODECS_READ_A_KIND_FROM_A_MESSAGE",
            "dev.memdi.store",
            "Object no = new dev.memdi.api.Refusal.Invalid(\"no\");")
        .breaking(
            "NOTHING_WAITS_FOR_THE_COMMON_POOL",
            "dev.memdi.edge.resp",
            "Executor later = CompletableFuture.delayedExecutor(1, TimeUnit.SECONDS);")
        .breaking(
            "NO_CYCLES_BETWEEN_TOP_LEVEL_PACKAGES", "dev.memdi.config", "dev.memdi.store.Store x;")
        .breaking("NO_CYCLES_BETWEEN_PACKAGES", "dev.memdi.config", "dev.memdi.store.Store x;")
        .innocent("dev.memdi", "CannotStartException", "")
        .innocent("dev.memdi", "Starter", "dev.memdi.node.Start start;")
        .innocent("dev.memdi.node", "Start", "dev.memdi.CannotStartException refusal;")
        .innocent("dev.memdi.pekko", "Adapter", "dev.memdi.Starter starter;")
        .breaking("NO_CYCLES_BETWEEN_TOP_LEVEL_PACKAGES", "dev.memdi", "dev.memdi.pekko.Adapter x;")
        .breaking("NO_CYCLES_BETWEEN_PACKAGES", "dev.memdi", "dev.memdi.pekko.Adapter x;")
        .breaking("NO_CYCLES_BETWEEN_PACKAGES", "dev.memdi.node", "dev.memdi.Starter x;")
        .all();
  }
}
