package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Routes for the members of a set and the fields of a hash. A missing key counts as empty. */
public final class CollectionRoutes {

  private CollectionRoutes() {}

  public static List<Route> routes() {
    return List.of(
        Route.read(
            HttpMethods.GET,
            "/kv/{key}/members",
            CollectionRoutes::listMembers,
            "limit",
            "after",
            "count"),
        Route.write(HttpMethods.POST, "/kv/{key}/members", CollectionRoutes::changeMembers, "ttl"),
        Route.read(
            HttpMethods.GET,
            "/kv/{key}/members/{member}",
            context -> set(context).one(_ -> Responses.empty(204))),
        Route.read(
            HttpMethods.GET,
            "/kv/{key}/fields",
            context -> hash(context).list(fields -> json -> writeFields(json, fields)),
            "limit",
            "after",
            "count"),
        Route.write(HttpMethods.POST, "/kv/{key}/fields", CollectionRoutes::changeFields, "ttl"),
        Route.read(
            HttpMethods.GET,
            "/kv/{key}/fields/{field}",
            context -> hash(context).one(field -> Responses.bytes(field.value()))),
        Route.write(
            HttpMethods.POST,
            "/kv/{key}/fields/{field}/incr",
            context -> hash(context).increase(context.integer("by").orElse(1L)),
            "by"));
  }

  private static CollectionRequest set(RequestContext context) {
    return CollectionRequest.of(context, CollectionType.SET);
  }

  private static CompletionStage<HttpResponse> listMembers(RequestContext context) {
    return set(context)
        .list(members ->
            json ->
                Json.writeStrings(json, "members", members.stream().map(Element::name).toList()));
  }

  private static CompletionStage<HttpResponse> changeMembers(RequestContext context) {
    return set(context)
        .change(
            "members in 'add'",
            (fields, max) ->
                fields.optionalStrings("add", max).stream().map(Element::named).toList());
  }

  private static CollectionRequest hash(RequestContext context) {
    return CollectionRequest.of(context, CollectionType.HASH);
  }

  /** A field whose name or value is not text is written with both in base64. */
  private static void writeFields(JsonGenerator json, List<Element> fields) throws IOException {
    List<Element> others = new ArrayList<>();
    json.writeObjectFieldStart("fields");
    for (Element field : fields) {
      Optional<String> name = Utf8.text(field.name());
      Optional<String> value = Utf8.text(field.value());
      if (name.isPresent() && value.isPresent()) {
        json.writeStringField(name.get(), value.get());
      } else {
        others.add(field);
      }
    }
    json.writeEndObject();
    if (!others.isEmpty()) {
      json.writeObjectFieldStart("fields" + Json.BASE64);
      for (Element field : others) {
        json.writeStringField(Json.base64(field.name()), Json.base64(field.value()));
      }
      json.writeEndObject();
    }
  }

  private static CompletionStage<HttpResponse> changeFields(RequestContext context) {
    return hash(context)
        .change(
            "fields in 'set'",
            (fields, max) ->
                fields.optionalMap("set", max).entrySet().stream()
                    .map(field -> new Element(field.getKey(), field.getValue()))
                    .toList());
  }
}
