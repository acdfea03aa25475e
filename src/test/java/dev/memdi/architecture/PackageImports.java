package dev.memdi.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A row of the import table: a package, with those below it that have no row, and the packages it
 * may import.
 */
record PackageImports(String name, List<String> mayImport) {
  static final String ROOT_PACKAGE = "dev.memdi";

  private static final String ROOT = "";

  /** The import table of the architecture, row by row. */
  private static final List<PackageImports> TABLE =
      List.of(
          row("api"),
          row("durable.compression"),
          row("lua"),
          row("script", "api", "access", "command", "lua", "memory", "rdb", "search"),
          row("engine"),
          row("rdb", "api"),
          row("document", "api"),
          row("search", "api", "document"),
          row("command", "api", "document", "rdb", "search"),
          row("admin.json", "api"),
          row("config", "api"),
          row("access", "api", "command", "config"),
          row("memory", "api", "config", "table"),
          row("cluster", "api", "config", "memory"),
          row("tls", "api", "config"),
          row("link", "api", "config", "cluster", "tls"),
          row(
              "edge.http",
              "memory",
              "recovery.archive.feed",
              "edge.listen",
              "edge.output",
              "api",
              "statistics",
              "admin.json",
              "access",
              "admin",
              "command",
              "config",
              "cluster",
              "routing",
              "tls",
              "search"),
          row(
              "edge.resp",
              "memory",
              "search",
              "edge.listen",
              "edge.output",
              "api",
              "statistics",
              "access",
              "admin",
              "client.protocol",
              "command",
              "pubsub",
              "config",
              "cluster",
              "routing",
              "tls"),
          row("edge.listen", "config", "memory"),
          row("edge.output", "memory", "routing"),
          row("grpc.v1"), // generated from src/main/proto
          row(
              "edge.grpc",
              "memory",
              "edge.listen",
              "edge.output",
              "api",
              "access",
              "admin",
              "config",
              "grpc.v1",
              "routing",
              "tls"),
          row(
              "routing",
              "memory",
              "api",
              "command",
              "access",
              "config",
              "cluster",
              "engine",
              "raft",
              "raft.core",
              "leaderless",
              "search"),
          row("admin", "api", "access", "config", "cluster", "raft", "raft.core", "routing"),
          row("statistics", "api", "routing"),
          row("pubsub", "api", "cluster", "command"),
          row(
              "raft",
              "memory",
              "raft.core",
              "command",
              "durable",
              "engine",
              "store",
              "table",
              "cluster",
              "config",
              "api"),
          row("raft.core", "api"),
          row(
              "leaderless",
              "memory",
              "leaderless.core",
              "durable",
              "engine",
              "store",
              "table",
              "cluster",
              "config",
              "api"),
          row("leaderless.core", "api"),
          row("placement.core", "api"),
          row("health.core", "api"),
          row("health", "api", "cluster", "durable", "health.core"),
          row("resharding.core", "api", "placement.core"),
          row(
              "resharding",
              "command",
              "api",
              "catalog",
              "cluster",
              "config",
              "placement.core",
              "resharding.copy",
              "resharding.core",
              "routing"),
          row("durable", "api", "config", "durable.compression"),
          row("store", "command", "engine", "table", "api", "config", "search"),
          row("coordination", "api", "command", "memory", "raft", "routing", "store", "table"),
          row(
              "resharding.copy",
              "api",
              "cluster",
              "config",
              "coordination",
              "engine",
              "raft",
              "routing",
              "store",
              "table"),
          row("table", "api", "engine"),
          row("recovery.replay", "api", "command", "engine", "raft.core", "store", "table"),
          row(
              "recovery.salvage",
              "api",
              "catalog",
              "command",
              "config", // the stored users
              "durable",
              "engine",
              "leaderless",
              "raft",
              "raft.core",
              "recovery.replay",
              "store",
              "table"),
          row("recovery.archive.feed", "api", "raft", "raft.core", "routing"),
          row(
              "recovery.archive",
              "recovery.archive.feed",
              "recovery.archive.store",
              "api",
              "durable.compression",
              "raft",
              "raft.core",
              "recovery.replay",
              "store",
              "table"),
          row(
              "recovery.standby",
              "api",
              "command",
              "rdb",
              "recovery.archive.feed",
              "recovery.replay",
              "search",
              "store",
              "table"),
          row("recovery.backup", "api", "config", "durable.compression", "rdb", "search"),
          row("recovery.archive.store", "api", "config", "tls"),
          row(
              "cli",
              "api",
              "recovery.archive",
              "recovery.archive.feed",
              "recovery.archive.store",
              "recovery.backup",
              "recovery.standby",
              "admin.json",
              "access", // the file of users, which nodes read and the command writes
              "command", // an import finds the keys of commands
              "script", // and loads libraries before it deletes anything
              "edge.resp", // and checks the rules of users against its table
              "document",
              "memory", // a restore waits for the end of a loan
              "raft", // the archiver receives pages of logs
              "recovery.salvage",
              "recovery.replay",
              "engine",
              "durable.compression",
              "rdb",
              "config", // a backup is fsynced like the other files that must last
              "client",
              "tls",
              "search"), // the REPL speaks through the Java client
          row("client", "api", "client.protocol"),
          row("client.protocol", "api"),
          row(
              "pekko",
              ROOT,
              "api",
              "config", // to read a node's setting as the node does
              "edge.http", // the root returns the routes as a type of that edge
              "admin", // and its administration
              "routing"),
          row("jcache", ROOT, "api"),
          row("catalog", "access", "admin", "api", "cluster", "config", "routing"),
          row("placement", "api", "catalog", "cluster", "placement.core", "routing"),
          row(
              "metrics",
              "memory",
              "statistics",
              "admin",
              "api",
              "config",
              "durable",
              "placement.core",
              "raft",
              "raft.core",
              "routing",
              "store",
              "table"),
          row(
              "node",
              "memory",
              ROOT, // for CannotStartException, which is released
              "command",
              "search",
              "coordination",
              "resharding",
              "resharding.copy",
              "resharding.core",
              "lua",
              "script",
              "api",
              "access",
              "admin",
              "catalog",
              "client",
              "client.protocol",
              "pubsub",
              "cluster",
              "config",
              "durable",
              "edge.http",
              "edge.resp", // scripts find commands in its table
              "leaderless",
              "leaderless.core",
              "link",
              "metrics",
              "statistics",
              "placement",
              "placement.core",
              "raft",
              "raft.core",
              "recovery.replay",
              "routing",
              "recovery.salvage",
              "store",
              "table",
              "engine",
              "tls"),
          row("testkit", ROOT, "admin", "api", "engine", "link", "routing"));

  static List<PackageImports> all() {
    String[] names = TABLE.stream().map(PackageImports::name).toArray(String[]::new);
    return Stream.concat(Stream.of(row(ROOT, names)), TABLE.stream()).toList();
  }

  /** The row of a class of memdi: the one with the longest name that fits. */
  static Optional<PackageImports> of(JavaClass javaClass) {
    return all().stream()
        .filter(row -> row.holds(javaClass.getPackageName()))
        .max(Comparator.comparingInt(row -> row.name.length()));
  }

  static boolean isMemdis(JavaClass javaClass) {
    return isInOrBelow(javaClass.getPackageName(), ROOT_PACKAGE);
  }

  boolean isRoot() {
    return name.equals(ROOT);
  }

  String packageName() {
    return isRoot() ? ROOT_PACKAGE : ROOT_PACKAGE + "." + name;
  }

  /** Whether a class of this row may use a class of {@code other}. */
  boolean mayUse(PackageImports other) {
    return name.equals(other.name) || mayImport.contains(other.name);
  }

  // The root is one package only: what lies below it is some other row, or a mistake.
  private boolean holds(String packageName) {
    return isRoot() ? packageName.equals(ROOT_PACKAGE) : isInOrBelow(packageName, packageName());
  }

  private static boolean isInOrBelow(String packageName, String parent) {
    return packageName.equals(parent) || packageName.startsWith(parent + ".");
  }

  private static PackageImports row(String name, String... mayImport) {
    return new PackageImports(name, List.of(mayImport));
  }
}
