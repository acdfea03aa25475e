package dev.memdi.edge.http.admin;

import com.typesafe.config.ConfigException;
import com.typesafe.config.ConfigFactory;
import dev.memdi.access.Need;
import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.Quota;
import dev.memdi.config.InvalidConfigException;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Administration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes that create and drop keyspaces while the cluster runs. */
public final class KeyspaceRoutes {
  private static final String TEMPLATE = "/cluster/keyspaces/{name}";
  private static final String BYTES = "bytes";
  private static final String KEYS = "keys";
  private static final String WRITES = "writes-per-second";

  /** The settings that only keyspaces without leaders have. */
  private static final List<String> OF_LEADERLESS = List.of("copies", "merge", "blind");

  /** The settings of all keyspaces, without the mode and the quota. */
  private static final List<String> SETTINGS =
      List.of(
          "shards", "durability", "on-majority-loss", "ack", "read", "copies", "merge", "blind");

  private enum Mode {
    LEADER,
    LEADERLESS
  }

  private KeyspaceRoutes() {}

  public static List<Route> routes() {
    return List.of(
        new Route(
            HttpMethods.PUT,
            TEMPLATE,
            Need.OPERATE,
            Stream.concat(SETTINGS.stream(), Stream.of("mode", BYTES, KEYS, WRITES, "timeout"))
                .collect(Collectors.toUnmodifiableSet()),
            KeyspaceRoutes::create),
        new Route(
            HttpMethods.PUT,
            TEMPLATE + "/quota",
            Need.OPERATE,
            Set.of(BYTES, KEYS, WRITES, "timeout"),
            KeyspaceRoutes::limit),
        new Route(
            HttpMethods.DELETE,
            TEMPLATE + "/quota",
            Need.OPERATE,
            Set.of("timeout"),
            context -> limit(context, Quota.NONE)),
        new Route(
            HttpMethods.DELETE, TEMPLATE, Need.OPERATE, Set.of("timeout"), KeyspaceRoutes::drop));
  }

  private static CompletionStage<HttpResponse> create(RequestContext context) {
    Administration administration = context.orders();
    return context
        .sending()
        .await(
            context.choice("mode", Mode.LEADER) == Mode.LEADERLESS
                ? administration.createKeyspace(leaderless(context))
                : administration.createKeyspace(wanted(context)),
            ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static String name(RequestContext context) {
    String name = context.path().text();
    if (!Keyspace.isName(name)) {
      throw Rejection.invalid(
          "'%s' is no name of a keyspace: use 1 to 64 letters, digits, _ and -".formatted(name));
    }
    return name;
  }

  /** Settings that are not given have the same defaults as in the configuration. */
  private static LeaderlessKeyspace leaderless(RequestContext context) {
    for (String limit : List.of(BYTES, KEYS, WRITES)) {
      if (context.text(limit).isPresent()) {
        throw Rejection.invalid(limit + ": a leaderless keyspace has no quota");
      }
    }
    Map<String, String> given = new TreeMap<>();
    for (String setting : SETTINGS) {
      context.text(setting).ifPresent(value -> given.put(setting, value));
    }
    try {
      return context.backend().settings().leaderless(name(context), given);
    } catch (InvalidConfigException e) {
      throw Rejection.invalid(String.join("; ", e.problems()));
    }
  }

  /** Settings that are not given are those of the default keyspace. */
  private static Keyspace wanted(RequestContext context) {
    String name = name(context);
    for (String setting : OF_LEADERLESS) {
      if (context.text(setting).isPresent()) {
        throw Rejection.invalid(setting + ": needs mode=leaderless");
      }
    }
    Keyspace standard =
        context.backend().settings().keyspace(context.node().routers().byDefault().keyspace());
    long shards = context.integer("shards").orElse((long) standard.shards());
    if (shards < 1 || shards > Keyspaces.MOST_SHARDS) {
      throw Rejection.invalid("shards: %d is not from 1 to 1024".formatted(shards));
    }
    Durability durability = context.choice("durability", standard.durability());
    Ack ack = context.choice("ack", durability.gives(standard.ack()) ? standard.ack() : Ack.QUORUM);
    if (ack == Ack.ONE || ack == Ack.ALL) {
      throw Rejection.invalid(needsLeaderless("ack", ack));
    }
    Consistency read = context.choice("read", standard.read());
    if (read != Consistency.LINEARIZABLE && read != Consistency.LOCAL) {
      throw Rejection.invalid(needsLeaderless("read", read));
    }
    if (!durability.gives(ack)) {
      throw Rejection.invalid(
          "ack: '%s' needs durability=sync, and the keyspace would have '%s'"
              .formatted(RequestContext.word(ack), RequestContext.word(durability)));
    }
    return new Keyspace(
        name,
        Keyspaces.FIRST_CREATED,
        (int) shards,
        durability,
        context.choice("on-majority-loss", standard.onMajorityLoss()),
        ack,
        read,
        quota(context));
  }

  private static String needsLeaderless(String parameter, Enum<?> value) {
    return "%s: '%s' needs mode=leaderless".formatted(parameter, RequestContext.word(value));
  }

  /** Limits that are not given are none. */
  private static Quota quota(RequestContext context) {
    return new Quota(bytes(context), number(context, KEYS), number(context, WRITES));
  }

  private static long number(RequestContext context, String parameter) {
    return context.integer(parameter).map(number -> positive(parameter, number)).orElse(0L);
  }

  /** Whoever writes 0 may expect that nothing is allowed, or that everything is. */
  private static long positive(String parameter, long number) {
    if (number < 1) {
      throw Rejection.invalid("%s: %d is no limit: use 1 or more".formatted(parameter, number));
    }
    return number;
  }

  private static long bytes(RequestContext context) {
    return context
        .text(BYTES)
        .map(text -> {
          try {
            return positive(BYTES, ConfigFactory.parseMap(Map.of(BYTES, text)).getBytes(BYTES));
          } catch (ConfigException e) {
            throw Rejection.invalid("%s: '%s' is not a size such as 1GiB".formatted(BYTES, text));
          }
        })
        .orElse(0L);
  }

  private static CompletionStage<HttpResponse> limit(RequestContext context) {
    Quota quota = quota(context);
    if (quota.equals(Quota.NONE)) {
      throw Rejection.invalid(
          "give a limit, such as %s=1GiB; DELETE takes the quota away".formatted(BYTES));
    }
    return limit(context, quota);
  }

  private static CompletionStage<HttpResponse> limit(RequestContext context, Quota quota) {
    return context
        .sending()
        .await(context.orders().limitKeyspace(context.path().text(), quota), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }

  private static CompletionStage<HttpResponse> drop(RequestContext context) {
    return context
        .sending()
        .await(context.orders().dropKeyspace(context.path().text()), ProblemType.UNKNOWN)
        .thenApply(ClusterRoutes::answer);
  }
}
