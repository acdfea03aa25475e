package dev.memdi.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Ack;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.command.Popped;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.routing.BlockingCall;
import dev.memdi.sim.engine.World;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Sends Redis commands to simulated nodes. */
record QueueClients(World world) {
  static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(4);

  private static List<Bytes> words(String command) {
    return Stream.of(command.split(" ")).map(Bytes::utf8).toList();
  }

  static Operation operation(String command) {
    return DataCommands.operation(DataCommands.step(words(command), 0, 1, 1));
  }

  void submit(Cluster.Life life, String command, Consumer<Outcome> whenDone) {
    submit(life, operation(command), whenDone);
  }

  void submit(Cluster.Life life, Operation operation, Consumer<Outcome> whenDone) {
    life.routers()
        .byDefault()
        .submit(
            new Request(operation, Ack.QUORUM, Consistency.LINEARIZABLE, REQUEST_TIMEOUT),
            outcome -> whenDone.accept(DataCommands.outcome(outcome)));
  }

  BlockingCall block(Cluster.Life life, String command, Consumer<Outcome> whenDone) {
    return block(life, command, 1, whenDone);
  }

  BlockingCall block(
      Cluster.Life life, String command, long epochMillis, Consumer<Outcome> whenDone) {
    BlockingCall call =
        new BlockingCall(
            DataCommands.of(words(command)).step(words(command), 0, epochMillis, 1),
            Ack.QUORUM,
            Consistency.LINEARIZABLE,
            REQUEST_TIMEOUT,
            whenDone);
    life.routers().byDefault().block(call);
    return call;
  }

  /** Sends a pop of any kind. {@code whenDone} also gets its elements, or null. */
  void pop(Cluster.Life life, String command, long ticket, BiConsumer<Outcome, Popped> whenDone) {
    Step.Call plain = DataCommands.step(words(command), 0, 1, 1);
    Step.Call step = ticket == Popped.NO_TICKET ? plain : Popped.withTicket(plain, ticket);
    Consumer<Outcome> answer = outcome -> whenDone.accept(outcome, Popped.of(step, outcome));
    BlockingCall call =
        new BlockingCall(step, Ack.QUORUM, Consistency.LINEARIZABLE, REQUEST_TIMEOUT, answer);
    if (BlockingCall.mayBlock(step)) {
      life.routers().byDefault().block(call);
    } else {
      life.routers().byDefault().submit(call.request(), call::complete);
    }
  }

  /** Runs the world until the command has its reply. */
  ReplyValue call(Cluster.Life life, String command) {
    CompletableFuture<Outcome> outcome = new CompletableFuture<>();
    submit(life, command, outcome::complete);
    assertThat(world.runUntil(outcome::isDone, Duration.ofSeconds(10))).isTrue();
    return reply(outcome.resultNow());
  }

  static ReplyValue reply(Outcome outcome) {
    assertThat(outcome).isInstanceOf(Outcome.Done.class);
    return ((Result.Replied) ((Outcome.Done) outcome).result()).value();
  }

  /** The elements in a reply. They are the strings that start with {@code #}. */
  static List<String> elements(ReplyValue reply) {
    return switch (reply) {
      case ReplyValue.Bulk(Bytes bytes) when bytes.utf8().startsWith("#") -> List.of(bytes.utf8());
      case ReplyValue.Aggregate all ->
          all.items().stream().flatMap(item -> elements(item).stream()).toList();
      default -> List.of();
    };
  }
}
