package dev.memdi.cli.client;

import dev.memdi.config.Address;
import java.io.IOException;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.Spec;

/**
 * The option {@code --at}, which names the nodes that a command asks. It may also stand before a
 * subcommand, as in {@code memdi --at URL status}.
 */
public final class NodesOption {
  public static final String VARIABLE = "MEMDI_URL";

  private static final String NAME = "--at";

  /** The nodes of {@code memdi local}. */
  private static final String DEFAULT =
      "http://127.0.0.1:3001,http://127.0.0.1:3002,http://127.0.0.1:3003";

  @Spec(Spec.Target.MIXEE)
  private CommandSpec spec;

  @Option(
      names = NAME,
      paramLabel = "URL,…",
      description =
          "Nodes of the cluster, as URLs or as HOST:PORT of their HTTP ports. The first one that can be reached is asked (default: MEMDI_URL in"
              + " the environment, or the nodes of memdi local).")
  private String at = "";

  /** Nodes of one cluster, and how to authenticate there. */
  public record Nodes(List<URI> urls, NodeAuthentication user, Map<String, String> environment) {
    /** The nodes of {@code memdi local}, for a client that sends no secret. */
    public static Nodes local() {
      return anonymous(Stream.of(DEFAULT.split(",")).map(URI::create).toList());
    }

    public static Nodes anonymous(List<URI> urls) {
      return new Nodes(urls, NodeAuthentication.NONE, Map.of());
    }

    public NodeClient client() throws IOException {
      return new NodeClient(urls, user, ClusterTls.of(environment));
    }

    @Override
    public String toString() {
      return urls.stream().map(URI::toString).collect(Collectors.joining(", "));
    }
  }

  /** The value of the option at this command, or else at the nearest one above it. */
  public Optional<String> given() {
    String text = at;
    for (CommandSpec above = spec.parent(); above != null; above = above.parent()) {
      OptionSpec option = above.findOption(NAME);
      if (text.isEmpty() && option != null) {
        text = option.getValue();
      }
    }
    return text.isEmpty() ? Optional.empty() : Optional.of(text);
  }

  /** Whether the environment names nodes. */
  public boolean isInEnvironment() {
    return !environment().getOrDefault(VARIABLE, "").isEmpty();
  }

  /** Throws a {@link ParameterException} if the text names no nodes. */
  public Nodes nodes() {
    return given()
        .map(text -> parse(text, NAME))
        .orElseGet(() -> parse(environment().getOrDefault(VARIABLE, DEFAULT), VARIABLE));
  }

  /** Like {@link #nodes()}, for a command that also has an older name for the option. */
  public Nodes nodes(String olderName, Optional<String> older) {
    if (older.isPresent() && given().isPresent()) {
      throw new ParameterException(
          spec.commandLine(), "%s is another name for %s: give one".formatted(olderName, NAME));
    }
    return older.map(text -> parse(text, olderName)).orElseGet(this::nodes);
  }

  private Map<String, String> environment() {
    return CommandEnvironment.of(spec).variables();
  }

  private Nodes parse(String text, String source) {
    List<String> each =
        Stream.of(text.split(",(?![^/@]*@)")) // a secret may have a comma
            .map(this::withScheme)
            .toList();
    return new Nodes(
        each.stream().map(one -> NodeUrl.of(one, source, spec)).toList(),
        NodeAuthentication.of(
            each.stream().flatMap(one -> NodeUrl.user(one).stream()).findFirst(),
            environment(),
            spec),
        environment());
  }

  /** Completes {@code HOST:PORT}, unless the guess could send a secret without TLS. */
  private String withScheme(String address) {
    if (address.contains("@") || Address.parse(address).isEmpty()) {
      return address;
    }
    if (Stream.of(ClusterTls.CA, ClusterTls.CERTIFICATE)
        .anyMatch(variable -> !environment().getOrDefault(variable, "").isEmpty())) {
      return "https://" + address;
    }
    if (!environment().getOrDefault(NodeAuthentication.SECRET, "").isEmpty()) {
      throw new ParameterException(
          spec.commandLine(),
          "%s is set, so write https://%s, or http://%2$s to send it without TLS"
              .formatted(NodeAuthentication.SECRET, address));
    }
    return "http://" + address;
  }

  /** Refuses the option before a command that asks no node, which would ignore it. */
  public static void requireUse(ParseResult parsed) {
    CommandSpec last = parsed.asCommandLineList().getLast().getCommandSpec();
    if (parsed.hasMatchedOption(NAME) && last.findOption(NAME) == null) {
      throw new ParameterException(
          last.commandLine(),
          "%s asks no node: leave out %s".formatted(last.qualifiedName(), NAME));
    }
  }
}
