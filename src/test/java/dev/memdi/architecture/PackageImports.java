package dev.memdi.architecture;

import com.tngtech.archunit.core.domain.JavaClass;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * One package of memdi with everything below it, except what is a room of its own, and the rooms it
 * may import besides itself.
 */
record PackageImports(String name, List<String> mayImport) {
  static final String ROOT_PACKAGE = "dev.memdi";

  private static final String ROOT = "";

  /** The import table of the architecture, row by row. */
  private static final List<PackageImports> TABLE =
      List.of(
          room("api"),
          room("compression"),
          room("json", "api"),
          room("config", "api"),
          room("access", "api", "config"),
          room("cluster", "api", "config"),
          room("tls", "api", "config"),
          room("link", "api", "config", "cluster", "tls"),
          room(
              "edge.http", "api", "json", "access", "admin", "config", "cluster", "routing", "tls"),
          room(
              "edge.resp",
              "api",
              "access",
              "admin",
              "client.protocol",
              "pubsub",
              "config",
              "cluster",
              "routing",
              "tls"),
          room("routing", "api", "access", "config", "cluster", "raft", "raft.core", "leaderless"),
          room("admin", "api", "access", "config", "cluster", "raft", "raft.core", "routing"),
          room("pubsub", "api", "cluster"),
          room("raft", "raft.core", "durable", "store", "cluster", "config", "api"),
          room("raft.core", "api"),
          room(
              "leaderless",
              "leaderless.core",
              "durable",
              "store",
              "table",
              "cluster",
              "config",
              "api"),
          room("leaderless.core", "api"),
          room("placement.core", "api"),
          room("durable", "api", "config", "compression"),
          room("store", "table", "api", "config"),
          room("table", "api"),
          room(
              "cli",
              "api",
              "json",
              "access", // the file of users, which nodes read and the command writes
              "compression",
              "config", // a backup is fsynced like the other files that must last
              "client",
              "tls"), // the REPL speaks through the Java client
          room("client", "api", "client.protocol"),
          room("client.protocol", "api"),
          room("jcache", ROOT, "api"),
          room("catalog", "admin", "api", "cluster", "config", "routing"),
          room("placement", "api", "catalog", "cluster", "placement.core", "routing"),
          room(
              "metrics",
              "admin",
              "api",
              "config",
              "durable",
              "placement.core",
              "raft",
              "raft.core",
              "routing",
              "store"),
          room(
              "node",
              ROOT, // for CannotStartException, which is released
              "api",
              "access",
              "admin",
              "catalog",
              "cli",
              "client",
              "client.protocol",
              "pubsub",
              "cluster",
              "config",
              "durable",
              "edge.http",
              "leaderless",
              "leaderless.core",
              "link",
              "metrics",
              "placement",
              "placement.core",
              "raft",
              "raft.core",
              "routing",
              "store",
              "tls"),
          room("testkit", ROOT, "api", "routing"));

  static List<PackageImports> all() {
    String[] names = TABLE.stream().map(PackageImports::name).toArray(String[]::new);
    return Stream.concat(Stream.of(room(ROOT, names)), TABLE.stream()).toList();
  }

  /** The room of a class of memdi: the one with the longest name that fits. */
  static Optional<PackageImports> of(JavaClass javaClass) {
    return all().stream()
        .filter(room -> room.holds(javaClass.getPackageName()))
        .max(Comparator.comparingInt(room -> room.name.length()));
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

  /** Whether a class of this room may use a class of {@code other}. */
  boolean mayUse(PackageImports other) {
    return name.equals(other.name) || mayImport.contains(other.name);
  }

  // The root is one package only: what lies below it is some other room, or a mistake.
  private boolean holds(String packageName) {
    return isRoot() ? packageName.equals(ROOT_PACKAGE) : isInOrBelow(packageName, packageName());
  }

  private static boolean isInOrBelow(String packageName, String parent) {
    return packageName.equals(parent) || packageName.startsWith(parent + ".");
  }

  private static PackageImports room(String name, String... mayImport) {
    return new PackageImports(name, List.of(mayImport));
  }
}
