package dev.memdi.edge.http.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.config.Limits;
import dev.memdi.edge.http.route.PercentCoding;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.RequestContext.Sending;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.ContentTypes;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Plain-text routes, compatible with the mmapd server: a form sets a key, and text returns it. */
public final class PlainTextRoutes {
  /** How many bytes of a form an escaped byte takes. */
  private static final int ESCAPED = 3;

  private static final int NAME = 64;

  private static final int MAX_NAME_BYTES = 64;

  private PlainTextRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.write(HttpMethods.POST, "/set/{key}", PlainTextRoutes::set),
        Route.read(HttpMethods.GET, "/get/{key}", PlainTextRoutes::get));
  }

  private static CompletionStage<HttpResponse> set(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    Sending sending = context.sending();
    return context
        .body()
        .read("the form", longestForm(context.limits()))
        .thenCompose(form -> sending.submit(Operation.Set.of(key, value(form))))
        .thenApply(done -> text(Bytes.utf8("OK\n"), done));
  }

  private static long longestForm(Limits limits) {
    return (long) ESCAPED * limits.value() + NAME;
  }

  /** Copies only the value. Other fields are an error, which names the first of them. */
  private static Bytes value(Bytes form) {
    List<String> names = new ArrayList<>();
    Optional<Bytes> value = Optional.empty();
    for (int from = 0, to; from < form.length() && names.size() < 2; from = to + 1) {
      to = find('&', form, from, form.length());
      if (to > from) {
        int equals = find('=', form, from, to);
        Optional<Bytes> name =
            PercentCoding.decodeForm(form, from, Math.min(equals, from + MAX_NAME_BYTES));
        names.add(name.map(it -> it.utf8()).orElse("?"));
        if (names.equals(List.of("value"))) {
          value = PercentCoding.decodeForm(form, Math.min(equals + 1, to), to);
        }
      }
    }
    if (!names.equals(List.of("value"))) {
      throw Rejection.invalid("the form must have exactly one field, 'value', but it has " + names);
    }
    return value.orElseThrow(() -> Rejection.invalid("parameter 'value' has an invalid escape"));
  }

  /** The index of the first {@code wanted}, or else {@code to}. */
  private static int find(char wanted, Bytes form, int from, int to) {
    int at = from;
    while (at < to && form.at(at) != wanted) {
      at++;
    }
    return at;
  }

  private static CompletionStage<HttpResponse> get(RequestContext context) {
    Key key = context.key();
    context.refuseHeaders("If-Match", "If-None-Match");
    return context
        .sending()
        .submit(new Operation.Get(key))
        .thenApply(done -> text(KeyRoutes.found(key, done).value(), done));
  }

  private static HttpResponse text(Bytes body, Outcome.Done done) {
    return Responses.of(ContentTypes.TEXT_PLAIN_UTF8, body.array())
        .addHeaders(Responses.assurance(done.assurance()));
  }
}
