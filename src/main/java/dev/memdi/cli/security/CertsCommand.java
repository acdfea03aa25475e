package dev.memdi.cli.security;

import dev.memdi.cli.client.Subcommand;
import dev.memdi.tls.CertificateAuthority;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.ExitCode;
import picocli.CommandLine.Option;

/** {@code memdi certs}: makes the files for {@code memdi.tls}. */
@Command(
    name = "certs",
    description = {
      "Makes certificates for the nodes of a cluster and for clients, signed by a CA of its own.",
      "",
      "The first run in a directory creates the CA: ca.crt and ca.key. Later runs add"
          + " certificates of the same CA. Anyone with ca.key can create nodes and users: keep"
          + " it off the nodes."
    })
public final class CertsCommand extends Subcommand {
  private static final Pattern FILE_NAME = Pattern.compile("[A-Za-z0-9_][A-Za-z0-9._@-]{0,63}");
  private static final String CA = "ca";
  private static final int MAX_DAYS = 3650;

  @Option(
      names = "--node",
      paramLabel = "NAME=HOST[,HOST...]",
      description =
          "A node, with all names and IP addresses by which clients and other nodes reach it. Can"
              + " be repeated.")
  private List<String> nodes = List.of();

  @Option(
      names = "--client",
      paramLabel = "USER[=URI]",
      description =
          "A certificate by which a client authenticates as this user, or as the URI if"
              + " memdi.tls.client-user = uri. Can be repeated.")
  private List<String> clients = List.of();

  @Option(
      names = "--out",
      required = true,
      paramLabel = "DIR",
      description = "Directory for the files; only their owner can read them.")
  private Path directory = Path.of(".");

  @Option(
      names = "--days",
      paramLabel = "N",
      description = "How long the certificates are valid (default: ${DEFAULT-VALUE}).")
  private int days = 365;

  @Option(
      names = "--renew",
      description = "Replace the certificates of these nodes and clients that exist already.")
  private boolean renew;

  @Option(
      names = "--node-name",
      paramLabel = "NAME",
      description = "As in memdi.tls.node-name (default: ${DEFAULT-VALUE}).")
  private String nodeName = "memdi-node";

  @Override
  public Integer call() throws FileSystemException {
    Map<String, List<String>> hosts = new LinkedHashMap<>();
    nodes.forEach(text -> addNode(text, hosts));
    require(!nodes.isEmpty() || !clients.isEmpty(), "give at least one --node or --client");
    require(
        CertificateAuthority.isHost(nodeName),
        "--node-name %s: this is no DNS name".formatted(nodeName));
    require(
        days >= 1 && days <= MAX_DAYS, "--days %d: must be from 1 to %d".formatted(days, MAX_DAYS));
    Map<String, List<String>> uris = new LinkedHashMap<>();
    clients.forEach(text -> addClient(text, uris));
    for (String user : uris.keySet()) {
      require(
          !hosts.containsKey(user),
          "--client %s: there is a node of that name; give it another one".formatted(user));
    }
    Duration lifetime = Duration.ofDays(days);
    PrintWriter out = spec.commandLine().getOut();
    try {
      boolean first = !Files.exists(directory.resolve("ca.crt"));
      CertificateAuthority authority = CertificateAuthority.in(directory);
      if (first) {
        out.println("made " + directory.resolve("ca.crt") + " and ca.key, the CA");
      }
      for (var node : hosts.entrySet()) {
        if (isDue(authority, node.getKey(), true, out)) {
          authority.issueNode(node.getKey(), node.getValue(), nodeName, lifetime);
          made(node.getKey(), "for node " + String.join(", ", node.getValue()), out);
        }
      }
      for (var client : uris.entrySet()) {
        String user = client.getKey();
        if (isDue(authority, user, false, out)) {
          List<String> uri =
              client.getValue().isEmpty() ? authority.urisOf(user) : client.getValue();
          authority.issueClient(user, uri, lifetime);
          made(
              user,
              "for clients of user " + (uri.isEmpty() ? user : user + ", as " + uri.getFirst()),
              out);
        }
      }
      return ExitCode.OK;
    } catch (FileSystemException e) {
      throw e; // explained like those of other commands
    } catch (IOException e) {
      spec.commandLine().getErr().println("memdi: " + e.getMessage());
      return ExitCode.SOFTWARE;
    }
  }

  private void addNode(String text, Map<String, List<String>> hosts) {
    int equals = text.indexOf('=');
    require(equals > 0, "--node %s: expected NAME=HOST[,HOST...]".formatted(text));
    String name = text.substring(0, equals);
    checkName("--node", name);
    List<String> given = List.of(text.substring(equals + 1).split(",", -1));
    for (String host : given) {
      require(
          CertificateAuthority.isHost(host),
          "--node %s: '%s' is no host name and no IP address".formatted(text, host));
    }
    require(hosts.put(name, given) == null, "--node %s is given twice".formatted(name));
  }

  private void addClient(String text, Map<String, List<String>> uris) {
    List<String> parts = List.of(text.split("=", 2));
    require(
        text.matches("[^:=]*(=[a-z]+://[\\w-]+[\\w.@/-]*)?"),
        "--client %s: expected USER, or as in till=spiffe://example.org/till".formatted(text));
    checkName("--client", parts.getFirst());
    uris.put(parts.getFirst(), parts.subList(1, parts.size()));
  }

  private void checkName(String option, String name) {
    require(
        FILE_NAME.matcher(name).matches() && !name.equalsIgnoreCase(CA),
        "%s %s: the name must be up to 64 letters, digits and . _ @ - and not %s"
            .formatted(option, name, CA));
  }

  /** Refuses to mix up nodes and clients: a client with the files of a node could join. */
  private boolean isDue(
      CertificateAuthority authority, String name, boolean isNode, PrintWriter out)
      throws IOException {
    if (!authority.has(name)) {
      return true;
    }
    boolean wasNode = authority.isOfNode(name);
    require(
        wasNode == isNode,
        "%s is the certificate of a %s: choose another name for the %s"
            .formatted(
                directory.resolve(name + ".crt"),
                wasNode ? "node" : "client",
                isNode ? "node" : "client"));
    if (!renew) {
      out.println("kept " + directory.resolve(name + ".crt") + ", which --renew would replace");
    }
    return renew;
  }

  private void made(String name, String whatFor, PrintWriter out) {
    out.printf("made %s and %s.key, %s%n", directory.resolve(name + ".crt"), name, whatFor);
  }
}
