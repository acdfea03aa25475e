package dev.memdi.edge.http.route;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Need;
import dev.memdi.access.User;
import dev.memdi.admin.ClusterAdministration;
import dev.memdi.admin.GuardedAdministration.DeniedException;
import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.jdk.Words;
import dev.memdi.config.Durations;
import dev.memdi.config.Limits;
import dev.memdi.config.RequestDefaults;
import dev.memdi.memory.Reservation;
import dev.memdi.routing.ClientMemory;
import dev.memdi.routing.Router;
import dev.memdi.routing.Submission;
import dev.memdi.routing.guard.GuardedRouter;
import dev.memdi.routing.guard.PlainSets;
import dev.memdi.routing.guard.SetRuns;
import dev.memdi.routing.guard.SizeCheck;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpRequest;

/**
 * One request that is being answered, with validated access to its parameters, headers and body.
 *
 * @param node the node as the request's caller may use it
 */
public record RequestContext(
    HttpRequest request,
    RequestTarget target,
    PathVariables path,
    HttpBackend backend,
    GuardedServices node,
    RequestBody body) {
  private static final Duration MIN_PATIENCE = Duration.ofSeconds(5);
  private static final Duration MAX_MARGIN = Duration.ofSeconds(1);

  public Limits limits() {
    return backend.settings().limits();
  }

  /** Reads the body, which must be a JSON object. */
  public CompletionStage<JsonFields> json() {
    return body.read("the body", limits().message())
        .thenApply(bytes -> {
          Json.checkHeap(
              bytes, backend().memory().memoryForRequests(), backend().memory().account());
          return Json.read(bytes, body.decodeBudget(), limits());
        });
  }

  /** Is triggered when the client has closed its side of the connection. */
  public ShutdownSignal clientGone() {
    return request.getAttribute(ShutdownSignal.CLIENT).orElseGet(ShutdownSignal::new);
  }

  /** The path's first variable as a key. */
  public Key key() {
    Bytes name = target.query().get("name");
    if (name != null && !path.segments().getFirst().equals("-")) {
      throw Rejection.invalid("with the parameter name, write - for the key in the path");
    }
    return name != null && name.isEmpty()
        ? Database.key(database(), name)
        : key(name == null ? path.bytes(0) : name);
  }

  /**
   * A key in the path or the query. If it is too long, the request is rejected now, before the
   * client sends a body.
   */
  public Key key(Bytes bytes) {
    Key key = nonEmptyKey(bytes);
    rejectIf(SizeCheck.refuse(key, limits()));
    return Database.key(database(), bytes);
  }

  /**
   * The database in {@code ?database=1}. It has the conditions and the permission of {@code
   * SELECT}.
   */
  public int database() {
    long database = integer("database", 0, Database.COUNT - 1).orElse(0L);
    if (database == 0) {
      return 0;
    }
    if (seesAllDatabases()) {
      throw Rejection.invalid("database can't be combined with Memdi-Databases");
    }
    if (!keyspaceHasDatabases()) {
      throw Rejection.invalid(
          "database: there is only database 0 in a leaderless keyspace, and with redirects");
    }
    if (!hasDatabases()) {
      node.audit().record(node.caller(), "select", "", AuditLog.Outcome.DENIED);
      rejectIf(Optional.of(Refusal.Invalid.denied(node.caller().user().lacksCommand("select"))));
    }
    return (int) database;
  }

  /** This request as if it named that database. */
  public RequestContext in(int database) {
    Map<String, Bytes> query = new HashMap<>(target.query());
    query.put("database", Bytes.utf8(Integer.toString(database)));
    var selected = new RequestTarget(target.segments(), query);
    return new RequestContext(request, selected, path, backend, node, body);
  }

  /** Whether the caller can use other databases than 0. */
  public boolean hasDatabases() {
    return keyspaceHasDatabases() && node.caller().user().grants().commands().allow("select");
  }

  private boolean keyspaceHasDatabases() {
    Router router = keyspaceRouter();
    return router.hasLeaders() && !backend.settings().get().node().resp().redirect();
  }

  /** An empty key is more likely a mistake, unless the parameter {@code name} asks for it. */
  public static Key nonEmptyKey(Bytes bytes) {
    if (bytes.isEmpty()) {
      throw Rejection.invalid("the key is empty");
    }
    return new Key(bytes);
  }

  /** Rejects the request if there is a refusal. */
  public void rejectIf(Optional<Refusal> refusal) {
    if (refusal.isPresent()) {
      throw new Rejection(node.problem(refusal.get()));
    }
  }

  public Optional<String> header(String name) {
    return HeaderLines.joined(request, name);
  }

  /** Rejects the request if it has one of these headers, which the route can't honor. */
  public void refuseHeaders(String... names) {
    for (String name : names) {
      if (header(name).isPresent()) {
        throw Rejection.invalid("this route does not take " + name);
      }
    }
  }

  public Optional<Bytes> bytes(String parameter) {
    return Optional.ofNullable(target.query().get(parameter));
  }

  public Optional<String> text(String parameter) {
    return bytes(parameter)
        .map(bytes ->
            Utf8.text(bytes).orElseThrow(() -> Rejection.invalid(parameter + " is not UTF-8")));
  }

  /** Reads a boolean parameter, which is false by default. */
  public boolean flag(String parameter) {
    String given = text(parameter).orElse("false");
    return switch (given) {
      case "true" -> true;
      case "false" -> false;
      default ->
          throw Rejection.invalid("%s: '%s' is not true or false".formatted(parameter, given));
    };
  }

  public Optional<Long> integer(String parameter) {
    return text(parameter)
        .map(text -> {
          try {
            return Long.valueOf(text);
          } catch (NumberFormatException e) {
            throw Rejection.invalid(
                "%s: '%s' is not a signed 64-bit integer".formatted(parameter, text));
          }
        });
  }

  /** Rejects the request if the parameter is outside of that range. */
  public Optional<Long> integer(String parameter, long min, long max) {
    Optional<Long> given = integer(parameter);
    if (given.isPresent() && (given.get() < min || given.get() > max)) {
      throw Rejection.invalid(
          "%s: %d is not from %d to %d".formatted(parameter, given.get(), min, max));
    }
    return given;
  }

  /**
   * Reads the TTL for a write: {@code ?ttl=30s}, {@code ?ttl=keep}, {@code ?ttl=never}, or none.
   */
  public Expiry expiry() {
    return expiry(text("ttl"));
  }

  /** Reads the TTL for a write that keeps the key's TTL unless the request has one. */
  public Expiry expiryOrKeep() {
    return text("ttl").isEmpty() ? Expiry.KEEP : expiry();
  }

  public static Expiry expiry(Optional<String> ttl) {
    return switch (ttl.orElse("never")) {
      case "never" -> Expiry.NEVER;
      case "keep" -> Expiry.KEEP;
      case String text -> new Expiry.After(duration("ttl", text));
    };
  }

  /** The router of the keyspace in {@code ?keyspace=cache}, or of the default keyspace. */
  public Router router() {
    Router router = keyspaceRouter();
    // A leaderless keyspace has only database 0, but may have such a key from an earlier release.
    boolean fits = !router.keyspace().isLeaderless() || request.method().equals(HttpMethods.GET);
    return ((seesAllDatabases() && fits) || database() != 0)
            && router instanceof GuardedRouter guard
        ? guard.allDatabases()
        : router;
  }

  /** Whether the keys of the request are stored keys, with the prefixes of their databases. */
  public boolean seesAllDatabases() {
    Optional<String> header = header("Memdi-Databases");
    if (header.isPresent() && !header.get().equals("all")) {
      throw Rejection.invalid("Memdi-Databases can only be 'all'");
    }
    return header.isPresent();
  }

  /** Whether {@code memdi standby} has sent the request. That needs the role operator. */
  public boolean isOfStandby() {
    boolean claimsIt = header("Memdi-Standby").isPresent();
    User user = node.caller().user();
    if (claimsIt && !Need.OPERATE.isMetBy(user)) {
      rejectIf(Optional.of(Need.OPERATE.deny(node.caller(), user, "standby", node.audit())));
    }
    return claimsIt;
  }

  private Router keyspaceRouter() {
    Optional<String> keyspace = text("keyspace");
    if (keyspace.isEmpty()) {
      return node.routers().byDefault();
    }
    return node.routers()
        .named(keyspace.get())
        .orElseThrow(() -> new Rejection(Problem.of(Refusal.Invalid.noKeyspace(keyspace.get()))));
  }

  /**
   * Returns whole milliseconds. Rejects the request unless {@code text} is a duration from 1 ms to
   * 36500 days.
   *
   * @param name the parameter, for the message
   */
  private static Duration duration(String name, String text) {
    return Durations.parse(text)
        .map(duration -> duration.truncatedTo(ChronoUnit.MILLIS))
        .filter(
            duration -> duration.isPositive() && duration.compareTo(RequestDefaults.MAX_TTL) <= 0)
        .orElseThrow(() ->
            Rejection.invalid(
                "%s: '%s' is not a duration of at least 1ms with a unit, such as 250ms, 30s or 1h30m"
                    .formatted(name, text)));
  }

  public Optional<Duration> duration(String parameter) {
    return text(parameter).map(text -> duration(parameter, text));
  }

  /** The timeout that the client asks for. */
  private Optional<Duration> timeout() {
    return duration("timeout")
        .map(asked ->
            asked.compareTo(RequestDefaults.MAX_TIMEOUT) > 0 ? RequestDefaults.MAX_TIMEOUT : asked);
  }

  /** The value of a parameter by its name in lower case, or {@code standard} if it is missing. */
  public <E extends Enum<E>> E choice(String parameter, E standard) {
    Optional<String> given = text(parameter);
    if (given.isEmpty()) {
      return standard;
    }
    Class<E> type = standard.getDeclaringClass();
    Optional<E> named = Words.parse(type, given.get());
    if (named.isPresent()) {
      return named.get();
    }
    String words =
        Stream.of(type.getEnumConstants()).map(Words::of).collect(Collectors.joining(", "));
    throw Rejection.invalid("%s: '%s' is not one of %s".formatted(parameter, given.get(), words));
  }

  /**
   * The administration for commands that need the catalog. They end a little before the request's
   * timeout, so that the client learns what they waited for.
   */
  public ClusterAdministration commands() {
    Duration patience = sending().patience;
    Duration margin = Collections.min(List.of(patience.dividedBy(5), MAX_MARGIN));
    return node.administration().within(patience.minus(margin));
  }

  /** Reads the parameters that all operations share; rejects the request if one is invalid. */
  public Sending sending() {
    Router router = router();
    RequestDefaults defaults = backend.settings().requests(router.keyspace());
    Ack ack = choice("ack", defaults.ack());
    Consistency read = choice("read", defaults.read());
    return new Sending(router, ack, read, defaults.timeout(), timeout());
  }

  /** Submits operations with the ack, consistency and timeout of this request. */
  public final class Sending {
    private final Router router;
    private final Ack ack;
    private final Consistency read;
    private final Duration timeout;
    private final boolean hasOwnTimeout;
    private final Duration patience; // with the cluster's administration

    private Sending(
        Router router, Ack ack, Consistency read, Duration standard, Optional<Duration> asked) {
      this.router = router;
      this.ack = ack;
      this.read = read;
      this.timeout = asked.orElse(standard);
      this.hasOwnTimeout = asked.isPresent();
      this.patience = asked.orElse(standard.compareTo(MIN_PATIENCE) < 0 ? MIN_PATIENCE : standard);
    }

    public Router router() {
      return router;
    }

    /** Submits with the same options, and accepts the stored keys of all databases. */
    public Sending toAllDatabases() {
      Router all = router instanceof GuardedRouter guard ? guard.allDatabases() : router;
      return new Sending(all, ack, read, timeout, timeout());
    }

    /** How long an administrative answer may take. */
    public Duration patience() {
      return patience;
    }

    /** Submits {@code operation}; completes with a {@link Rejection} unless it was done. */
    public CompletableFuture<Outcome.Done> submit(Operation operation) {
      CompletableFuture<Outcome.Done> done = new CompletableFuture<>();
      router.submit(request(operation), completing(done));
      return done;
    }

    /** Like {@link #submit}, for a write of a restore. */
    public CompletableFuture<Outcome.Done> restore(Operation write) {
      CompletableFuture<Outcome.Done> done = new CompletableFuture<>();
      restore(write, completing(done));
      return done;
    }

    public void restore(Operation write, Consumer<Outcome> whenDone) {
      router.submit(restoring(write, whenDone));
    }

    /** Returns the write of each shard; none if the sets must take the general path. */
    public List<CompletableFuture<Outcome.Done>> restore(PlainSets sets) {
      List<CompletableFuture<Outcome.Done>> all = new ArrayList<>();
      if (router instanceof GuardedRouter guard && database() == 0) {
        SetRuns.submitPage(
            guard,
            sets,
            ack,
            run -> {
              all.add(new CompletableFuture<>());
              return restoring(run, completing(all.getLast()));
            });
      }
      return all;
    }

    private Submission restoring(Operation write, Consumer<Outcome> whenDone) {
      var purpose = isOfStandby() ? Submission.Purpose.STANDBY : Submission.Purpose.RESTORE;
      return new Submission(request(write), whenDone).with(purpose);
    }

    public Request request(Operation operation) {
      return new Request(
          operation,
          ack,
          read,
          timeout,
          Optional.empty(),
          hasOwnTimeout ? Request.Patience.NONE : Request.Patience.QUEUES);
    }

    /** Passes an outcome to {@code done}, as a {@link Rejection} unless it was done. */
    public Consumer<Outcome> completing(CompletableFuture<Outcome.Done> done) {
      return outcome -> {
        switch (outcome) {
          case Outcome.Done d -> {
            done.complete(d);
            payWhileEncoded(d.result());
          }
          case Outcome.Refused r ->
              done.completeExceptionally(new Rejection(node.problem(r.refusal())));
          case Outcome.Unknown u -> done.completeExceptionally(new Rejection(Problem.of(u)));
        }
      };
    }

    /**
     * The route has queued the encoding of a result. Further large ones wait until the executor has
     * got that far, or they would pile up in it. Without waiting reads, none can.
     */
    private void payWhileEncoded(Result result) {
      boolean isLong =
          result instanceof Result.Page
              || result instanceof Result.Many
              || result instanceof Result.Elements;
      long bytes = isLong && backend.memory().isTight() ? SizeEstimate.of(result) : 0;
      if (bytes > ClientMemory.SMALL) {
        Reservation space = backend.memory().keep(bytes);
        backend.executor().execute(() -> backend.memory().releaseAfterHandover(space));
      }
    }

    /**
     * Waits for an administrative answer until the timeout. A short default timeout is ignored
     * here, or an operator could not raise it again. {@code late} is the type of the problem if the
     * answer fails or is late.
     */
    public <T> CompletionStage<T> await(CompletionStage<T> answer, ProblemType late) {
      return answer
          .thenApply(a -> a) // a copy, so that the timeout does not complete the caller's future
          .toCompletableFuture()
          .orTimeout(patience.toMillis(), TimeUnit.MILLISECONDS)
          .exceptionally(failure -> {
            throw new Rejection(
                failure.getCause() instanceof DeniedException denied
                    ? node.problem(denied.refusal())
                    : Problem.of(late, "the cluster did not answer: " + reason(failure)));
          });
    }

    private String reason(Throwable failure) {
      Throwable cause = Optional.ofNullable(failure.getCause()).orElse(failure);
      return cause instanceof TimeoutException
          ? "not within " + patience.toMillis() + "ms"
          : String.valueOf(cause.getMessage());
    }
  }
}
