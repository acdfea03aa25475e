package dev.memdi.edge.http.admin;

import com.fasterxml.jackson.core.JsonGenerator;
import dev.memdi.access.Grants;
import dev.memdi.access.Need;
import dev.memdi.access.Prefixes;
import dev.memdi.access.User;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Keyspace;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.routing.Router;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** Tells clients what they may do, so that a program can offer only that. */
public final class AccessRoute {
  private AccessRoute() {}

  public static List<Route> routes() {
    return List.of(
        new Route(HttpMethods.GET, "/access/me", Need.USER, Set.of(), AccessRoute::rights));
  }

  private static CompletionStage<HttpResponse> rights(RequestContext context) {
    User user = context.node().caller().user();
    List<Keyspace> keyspaces =
        context.node().routers().all().stream().map(Router::keyspace).toList();
    return CompletableFuture.completedFuture(
        Responses.json(200, json -> write(json, user, keyspaces)));
  }

  private static void write(JsonGenerator json, User user, List<Keyspace> keyspaces)
      throws IOException {
    Grants grants = user.grants();
    json.writeStartObject();
    json.writeStringField("user", user.isAnonymous() ? null : user.name());
    json.writeArrayFieldStart("roles");
    for (String role : user.roles()) {
      json.writeString(role);
    }
    json.writeEndArray();
    json.writeArrayFieldStart("cluster");
    for (Verb verb : List.of(Verb.STATUS, Verb.OPERATE, Verb.MANAGE)) {
      if (grants.allows(verb)) {
        json.writeString(verb.word());
      }
    }
    json.writeEndArray();
    json.writeArrayFieldStart("keyspaces");
    for (Keyspace keyspace : keyspaces) {
      Prefixes read = grants.keys(Verb.READ, keyspace.name());
      Prefixes write = grants.keys(Verb.WRITE, keyspace.name());
      if (!read.isEmpty() || !write.isEmpty()) {
        json.writeStartObject();
        json.writeStringField("keyspace", keyspace.name());
        prefixes(json, Verb.READ, read);
        prefixes(json, Verb.WRITE, write);
        json.writeEndObject();
      }
    }
    json.writeEndArray();
    json.writeObjectFieldStart("channels");
    prefixes(json, Verb.PUBLISH, grants.channels(Verb.PUBLISH));
    prefixes(json, Verb.SUBSCRIBE, grants.channels(Verb.SUBSCRIBE));
    json.writeEndObject();
    json.writeEndObject();
  }

  /** They are text, since the file of users is. */
  private static void prefixes(JsonGenerator json, Verb verb, Prefixes prefixes)
      throws IOException {
    json.writeArrayFieldStart(verb.word());
    for (Bytes prefix : prefixes.inOrder()) {
      json.writeString(prefix.utf8());
    }
    json.writeEndArray();
  }
}
