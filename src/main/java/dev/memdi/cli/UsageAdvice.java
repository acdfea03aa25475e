package dev.memdi.cli;

import java.util.Optional;

/** Translates commands and options that users know from other programs, such as redis-cli. */
final class UsageAdvice {
  private UsageAdvice() {}

  /** What to type in place of a word that is no command of {@code memdi}. */
  static Optional<String> forCommand(String word) {
    return Optional.ofNullable(
        switch (word) {
          case "start", "run", "up", "serve", "server", "dev", "init" ->
              "to start a cluster on this machine, use: memdi local; for one node: memdi node";
          case "down", "shutdown", "kill", "restart" ->
              "to stop a node, use: memdi stop NODE; Ctrl-C stops memdi local";
          case "join", "add" -> "to add a node, use: memdi node --seeds HOST:PORT";
          case "health", "info", "cluster" -> "did you mean: memdi status";
          case "ls", "list", "ps", "members" -> "use: memdi nodes; for keys: memdi cli scan";
          case "config" -> "did you mean: memdi settings";
          case "dump", "save", "snapshot" -> "did you mean: memdi backup FILE";
          case "shell", "repl", "connect", "client", "redis-cli" -> "did you mean: memdi cli";
          case "console", "ui", "web", "dashboard" ->
              "the web console is at each node's HTTP port, such as http://127.0.0.1:3001";
          default -> null;
        });
  }

  /** What to type in place of an option, at any command that sends requests to a cluster. */
  static Optional<String> forConnection(String option) {
    return Optional.ofNullable(
        switch (option) {
          case "-h", "-p", "-u", "-s", "--host", "--port", "--url" ->
              "name a node's HTTP port, as in: --at 127.0.0.1:3001; for its Redis port, use"
                  + " redis-cli";
          case "-a", "--pass", "--password", "--user", "--askpass" ->
              "set MEMDI_USER and MEMDI_SECRET in the environment";
          case "--tls", "--cacert", "--cert", "--key", "--insecure" ->
              "use --at https://HOST:PORT, and set MEMDI_CA_FILE to the certificate of the CA";
          default -> null;
        });
  }

  /** What to type in place of another option of redis-cli, at {@code memdi cli}. */
  static Optional<String> forCli(String option) {
    return Optional.ofNullable(
        switch (option) {
          case "-c", "-2", "-3", "-e", "--no-raw" -> "memdi cli does not need it: leave it out";
          case "--raw" -> "use: memdi cli get KEY --raw";
          case "--json", "--csv" -> "use: memdi cli get KEY --json, or: memdi cli call --json WORD";
          case "-x" -> "use: memdi cli set KEY --file -";
          case "--scan", "--pattern" -> "use: memdi cli keys 'PATTERN'";
          case "--bigkeys", "--memkeys" -> "use: memdi cli largest";
          case "--stat", "--latency" -> "use: memdi top";
          case "--pipe" -> "use: memdi cli < commands.txt";
          case "--rdb" -> "use: memdi export FILE";
          case "--cluster" -> "use: memdi status";
          case "-r", "-i", "--eval" -> "use redis-cli at a node's Redis port";
          default -> null;
        });
  }

  /** What to type in place of redis-server's options for the address, at a command that starts. */
  static Optional<String> forServer(String command, String option) {
    return Optional.of(
            command.equals("node")
                ? "use --resp HOST:PORT for Redis clients, and --http HOST:PORT for HTTP"
                : "use --base-resp-port PORT for Redis clients, and --base-http-port PORT for HTTP")
        .filter(_ -> option.matches("-p|--port|--host|--bind"));
  }
}
