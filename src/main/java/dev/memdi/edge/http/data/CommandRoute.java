package dev.memdi.edge.http.data;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonNode;
import dev.memdi.access.Need;
import dev.memdi.api.Bytes;
import dev.memdi.api.Condition;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import dev.memdi.edge.http.route.HttpBackend;
import dev.memdi.edge.http.route.Json;
import dev.memdi.edge.http.route.JsonFields;
import dev.memdi.edge.http.route.Rejection;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.edge.http.route.Responses;
import dev.memdi.edge.http.route.Route;
import dev.memdi.edge.http.route.Utf8;
import dev.memdi.routing.BlockingCall;
import dev.memdi.routing.Pacing;
import dev.memdi.routing.command.CommandSubmission;
import java.io.IOException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.actor.Cancellable;
import org.apache.pekko.http.javadsl.model.HttpMethods;
import org.apache.pekko.http.javadsl.model.HttpResponse;

/** {@code POST /command}: runs a Redis command on keys, and returns its reply as JSON. */
public final class CommandRoute {
  /** Pekko HTTP does not report when it has sent a response. A small one needs far less time. */
  private static final int SENT_MILLIS = 25;

  private static final int SMALL = 8 << 10;

  private CommandRoute() {}

  public static Route route() {
    return new Route(
        HttpMethods.POST,
        "/command",
        Need.READ_OR_WRITE,
        Set.of("keyspace", "ack", "read", "timeout"),
        CommandRoute::answer);
  }

  private static CompletionStage<HttpResponse> answer(RequestContext context) {
    RequestContext.Sending sending = context.sending();
    if (sending.router().keyspace().isLeaderless()) {
      context.refuseHeaders("If-Match", "If-None-Match");
    }
    Conditions conditions = Conditions.of(context);
    return context
        .json()
        .thenApply(CommandRoute::words)
        .thenCompose(words -> {
          CompletableFuture<Boolean> sent = new CompletableFuture<>();
          boolean isPop = Popped.isPop(words.getFirst());
          return conditions
              .submit(condition -> run(context, sending, words, condition, sent))
              .thenCompose(done -> {
                long bytes = SizeEstimate.of(done.result());
                if (isPop && bytes <= SMALL) {
                  sent.completeOnTimeout(true, SENT_MILLIS, TimeUnit.MILLISECONDS);
                }
                return context.backend().respond(bytes, () -> response(done));
              });
        });
  }

  private static HttpResponse response(Outcome.Done done) {
    ReplyValue reply = Responses.result(done, Result.Replied.class).value();
    return Responses.object(
        done.assurance(),
        json -> {
          json.writeFieldName("reply");
          write(json, reply);
        });
  }

  private static List<Bytes> words(JsonFields fields) {
    List<Bytes> arguments = fields.list("words", Integer.MAX_VALUE, CommandRoute::word);
    fields.end();
    if (!arguments.isEmpty() && arguments.getFirst().utf8().regionMatches(true, 0, "FT.", 0, 3)) {
      throw Rejection.invalid("the commands of search indexes need POST /resp");
    }
    return arguments;
  }

  private static Bytes word(JsonNode node, String where) {
    if (!node.isTextual() && !node.has("value") && !node.has("valueBase64")) {
      throw Rejection.invalid(
          where + " is not a string: put a number or a JSON document in quotes");
    }
    return JsonFields.bytesOf(node, where, "value");
  }

  private static Operation onlyIf(Condition condition, Operation command) {
    if (condition.equals(Condition.ALWAYS)) {
      return command;
    } else if (command instanceof Operation.Steps write
        && write.steps().getFirst() instanceof Step.Call call
        && call.keys().size() == 1
        && !BlockingCall.mayBlock(call)) {
      return new Operation.Steps(
          List.of(new Operation.Check(call.keys().getFirst(), condition)), write.steps());
    }
    throw Rejection.invalid(
        "If-Match and If-None-Match need a command that writes one key, and does not block");
  }

  static CompletionStage<Outcome.Done> run(
      RequestContext context,
      RequestContext.Sending sending,
      List<Bytes> arguments,
      Condition condition,
      CompletionStage<?> sent) {
    CompletableFuture<Outcome.Done> done = new CompletableFuture<>();
    CommandSubmission.submit(
            sending.router(),
            context.database(),
            arguments,
            System.currentTimeMillis(),
            ThreadLocalRandom.current().nextLong(),
            command -> sending.request(onlyIf(condition, command)),
            context.limits().batchOperations(),
            new CommandSubmission.Recipient(
                context.backend().settings().redelivers(sending.router().keyspace()),
                context.clientGone()::isTriggered,
                Pacing.WAIT,
                sent),
            sending.completing(done))
        .ifPresent(call -> {
          HttpBackend backend = context.backend();
          Cancellable timer =
              backend
                  .system()
                  .scheduler()
                  .scheduleOnce(
                      call.request().timeout(), call::timeOut, backend.system().executionContext());
          Runnable ofServer = backend.ending().whenTriggered(call::cancel);
          Runnable ofClient = context.clientGone().whenTriggered(call::cancel);
          var _ =
              done.whenComplete((_, _) -> {
                timer.cancel();
                ofServer.run();
                ofClient.run();
              });
        });
    return done;
  }

  private static void write(JsonGenerator json, ReplyValue reply) throws IOException {
    switch (reply) {
      case ReplyValue.Simple(String line) -> json.writeString(line);
      case ReplyValue.Int(long number) -> json.writeNumber(number);
      case ReplyValue.Real(Bytes text) -> json.writeString(text.utf8());
      case ReplyValue.Bool(boolean flag) -> json.writeBoolean(flag);
      case ReplyValue.BigNumber(Bytes digits) -> write(json, ReplyValue.bulk(digits));
      case ReplyValue.Verbatim(_, Bytes text) -> write(json, ReplyValue.bulk(text));
      case ReplyValue.Failure(String line) -> {
        json.writeStartObject();
        json.writeStringField("error", line);
        json.writeEndObject();
      }
      case ReplyValue.Null _, ReplyValue.Blocked _ -> json.writeNull();
      case ReplyValue.Bulk(Bytes bytes) -> {
        if (Utf8.isText(bytes)) {
          json.writeUTF8String(bytes.array(), 0, bytes.length());
        } else {
          json.writeStartObject();
          Json.writeBytes(json, "value", bytes);
          json.writeEndObject();
        }
      }
      case ReplyValue.Aggregate all -> {
        json.writeStartArray();
        for (ReplyValue item : all.elements()) {
          write(json, item);
        }
        json.writeEndArray();
      }
    }
  }
}
