package dev.memdi.edge.http.data;

import dev.memdi.api.Assurance;
import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Condition;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Expiry;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Problem;
import dev.memdi.edge.http.route.ProblemType;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.routing.guard.SizeCheck;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/**
 * A request for the elements of a key: the members of a set or the fields of a hash.
 *
 * @param element {@code field} or {@code member}, for messages
 */
record CollectionRequest(
    RequestContext context, Sending sending, Key key, CollectionType type, String element) {

  private static final Bytes MARK = Bytes.wrap(new byte[1]);

  static CollectionRequest of(RequestContext context, CollectionType type) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match", VersionResponses.CONTEXT);
    String element = type == CollectionType.HASH ? "field" : "member";
    return new CollectionRequest(context, context.sending(), key, type, element);
  }

  private CompletionStage<Outcome.Done> read(ElementQuery query) {
    return sending.submit(new Operation.Elements(key, type, query));
  }

  /** Answers with a page of elements, or with their number, and with the TTL of the key. */
  CompletionStage<HttpResponse> list(Function<List<Element>, Json.Writing> page) {
    CompletionStage<HttpResponse> list = listed(page);
    return list.thenCombine(
        sending.submit(new Operation.Contains(key)),
        (response, key) ->
            key.result() instanceof Result.Found found
                ? KeyRoutes.withTtl(response, found)
                : response);
  }

  private CompletionStage<HttpResponse> listed(Function<List<Element>, Json.Writing> page) {
    if (ScanRoutes.isCount(context)) {
      return read(new ElementQuery.Size()).thenApply(ScanRoutes::counted);
    }
    return read(new ElementQuery.Page(
            context.bytes("after").flatMap(CollectionRequest::nameIn), ScanRoutes.limit(context)))
        .thenCompose(done ->
            context.backend().respond(SizeEstimate.of(done.result()), () -> page(done, page)));
  }

  private static HttpResponse page(
      Outcome.Done done, Function<List<Element>, Json.Writing> writing) {
    Result.Elements page = Responses.result(done, Result.Elements.class);
    return Responses.object(
        done.assurance(),
        json -> {
          writing.apply(page.elements()).to(json);
          if (page.more() && !page.elements().isEmpty()) {
            ScanRoutes.writeNext(json, tokenAfter(page.elements().getLast().name()));
          }
        });
  }

  /**
   * The token for the next page. It is the name of the last element, but never empty: many clients
   * take an empty text for the end. So the empty name, and each name that begins with a zero byte,
   * has one more zero byte in front.
   */
  private static Bytes tokenAfter(Bytes name) {
    return name.isEmpty() || name.startsWith(MARK) ? MARK.concat(name) : name;
  }

  /** Returns the name after which a page begins; none if it is the first page. */
  private static Optional<Bytes> nameIn(Bytes token) {
    if (token.isEmpty()) {
      return Optional.empty();
    }
    return Optional.of(token.startsWith(MARK) ? token.from(1) : token);
  }

  /** The name of the element in the path. */
  Bytes name() {
    return checked(context.path().bytes(1));
  }

  /** The router checks only names that are stored; HTTP rejects the others too. */
  private Bytes checked(Bytes name) {
    context.rejectIf(SizeCheck.refuse(type, name, context.limits()));
    return name;
  }

  /** Answers with the element in the path; rejects the request if the key does not have it. */
  CompletionStage<HttpResponse> one(Function<Element, HttpResponse> response) {
    Bytes name = name();
    return read(new ElementQuery.Named(List.of(name)))
        .thenApply(done -> {
          List<Element> found = Responses.result(done, Result.Elements.class).elements();
          if (found.isEmpty()) {
            String detail = "the key '%s' has no %s '%s'".formatted(key, element, name);
            throw new Rejection(
                Problem.of(ProblemType.NOT_FOUND, detail)
                    .with(Responses.assurance(done.assurance())));
          }
          return response.apply(found.getFirst()).addHeaders(Responses.assurance(done.assurance()));
        });
  }

  /**
   * Executes the changes in the body.
   *
   * @param additions names the part of the body that {@code read} gets the new elements from
   */
  CompletionStage<HttpResponse> change(
      String additions, BiFunction<JsonFields, Integer, List<Element>> read) {
    return context
        .json()
        .thenCompose(fields -> {
          int max = context.limits().batchOperations();
          List<Element> added = read.apply(fields, max);
          List<Bytes> removed = fields.optionalStrings("remove", max);
          fields.end();
          if (added.isEmpty() && removed.isEmpty() && retiming().isEmpty()) {
            throw Rejection.invalid("the body: name " + additions + " or 'remove'");
          }
          return change(new ElementEdit.Put(added, type == CollectionType.HASH), removed);
        });
  }

  /**
   * Adds elements and removes others. Where there are leaders, all of it is done or nothing; in a
   * leaderless keyspace, each element is changed by itself. The key keeps its TTL, unless the
   * request has one.
   */
  private CompletionStage<HttpResponse> change(ElementEdit.Put put, List<Bytes> removed) {
    Set<Bytes> added = new HashSet<>();
    put.elements().forEach(element -> added.add(element.name()));
    for (Bytes name : removed) {
      if (added.contains(checked(name))) {
        throw Rejection.invalid(
            "the body adds and removes the %s '%s': do one of them".formatted(element, name));
      }
    }
    List<ElementEdit> edits = new ArrayList<>();
    if (!added.isEmpty()) {
      edits.add(put);
    }
    if (!removed.isEmpty()) {
      edits.add(new ElementEdit.Remove(removed));
    }
    retiming().ifPresent(edits::add);
    return submit(edits)
        .thenApply(done -> {
          List<Result> counts = results(done);
          return changed(
              added.isEmpty() ? 0 : count(counts.getFirst()),
              removed.isEmpty() ? 0 : count(counts.get(added.isEmpty() ? 0 : 1)),
              done.assurance());
        });
  }

  private Optional<ElementEdit> retiming() {
    return switch (context.expiryOrKeep()) {
      case Expiry.Keep _ -> Optional.empty();
      case Expiry.Never _ -> Optional.of(new ElementEdit.Retime(Optional.empty()));
      case Expiry.After(Duration ttl) -> Optional.of(new ElementEdit.Retime(Optional.of(ttl)));
    };
  }

  private static HttpResponse changed(long added, long removed, Assurance assurance) {
    return Responses.object(
        assurance,
        json -> {
          json.writeNumberField("added", added);
          json.writeNumberField("removed", removed);
        });
  }

  /** Adds to the element in the path. */
  CompletionStage<HttpResponse> increase(long by) {
    return submit(List.of(new ElementEdit.Increase(name(), by)))
        .thenApply(done -> {
          if (!(results(done).getFirst() instanceof Result.Updated updated)) {
            throw Responses.unexpected(done.result());
          }
          return KeyRoutes.newValue(updated.value(), updated.revision(), done.assurance());
        });
  }

  private CompletionStage<Outcome.Done> submit(List<ElementEdit> edits) {
    boolean together = edits.size() > 1 && !sending.router().keyspace().isLeaderless();
    return sending.submit(
        new Operation.Steps(
            together ? List.of(new Operation.Check(key, Condition.ALWAYS)) : List.of(),
            edits.stream().<Step>map(edit -> new Step.Alter(key, type, edit)).toList()));
  }

  /** The results of all edits; rejects the request if one was refused. */
  private List<Result> results(Outcome.Done done) {
    List<Result> results = Responses.result(done, Result.Many.class).results();
    for (Result result : results) {
      if (result instanceof Result.Failed(Refusal refusal)) {
        boolean partly = results.stream().anyMatch(other -> count(other) > 0);
        throw new Rejection(
            partly
                ? Problem.of(new Outcome.Unknown("done in part: " + refusal.message()))
                : problem(refusal));
      }
    }
    return results;
  }

  /** Names the element where the refusal only has the key. */
  private Problem problem(Refusal refusal) {
    return switch (refusal) {
      case Refusal.NotAnInteger _ ->
          Problem.of(
              ProblemType.NOT_AN_INTEGER,
              "the %s '%s' of key '%s' is not a signed 64-bit integer"
                  .formatted(element, name(), key));
      case Refusal.Overflow _ ->
          Problem.of(
              ProblemType.OVERFLOW,
              "the increment of the %s '%s' of key '%s' would overflow a signed 64-bit integer"
                  .formatted(element, name(), key));
      default -> context.node().problem(refusal);
    };
  }

  private static long count(Result result) {
    return result instanceof Result.Counted counted ? counted.keys() : 0;
  }
}
