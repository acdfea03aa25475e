package dev.memdi.edge.resp.command.server;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.edge.resp.client.Client;
import dev.memdi.edge.resp.client.ClientStats;
import dev.memdi.edge.resp.client.Clients;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.RespBackend;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Runs a command on the clients of all nodes. Each node gets its arguments, and answers for its own
 * clients. The requesting node has checked the arguments and the permissions. A node that does not
 * answer in time is left out. With redirects only this node answers, since clients of Redis Cluster
 * ask each.
 */
public final class ClusterClients {
  /** The positions are sent, so new ones go at the end. */
  enum Question {
    LIST,
    KILL,
    UNBLOCK,
    CENSUS,
    /** Its only argument is the keyspace that has applied a pause. */
    PAUSED
  }

  private static final List<Question> QUESTIONS = List.of(Question.values());

  private ClusterClients() {}

  /** Answers the questions of other nodes from now on. */
  public static void serve(RespBackend backend) {
    Peers.Service service =
        (_, note) -> {
          ByteReader in = new ByteReader(note.body());
          List<Bytes> arguments = in.takeList("words", in::takeBytes);
          return answer(QUESTIONS.get(note.kind()), arguments, 0, note.number(), backend);
        };
    backend.clients().peers().serve(PeerNote.Topic.CLIENTS, service);
  }

  /** The plan of a command whose reply is made of the answers of all nodes. */
  static Plan.Later plan(Call call, Question question, Function<List<Bytes>, Reply> reply) {
    return new Plan.Later(
        whenDone -> ask(call, question, call.words(), all -> whenDone.accept(reply.apply(all))));
  }

  /** Like {@link #plan}, but the reply is an error unless every running node has answered. */
  static Plan.Later planForAll(Call call, Question question, Function<List<Bytes>, Reply> reply) {
    Peers peers = call.backend().clients().peers();
    return new Plan.Later(whenDone -> {
      Bytes own = answer(question, call.words(), call.client().id(), 0, call.backend());
      peers.ask(
          note(question, call.words(), 0),
          others -> {
            List<String> silent =
                peers.running().stream()
                    .filter(it -> !others.containsKey(it))
                    .map(NodeId::name)
                    .toList();
            whenDone.accept(
                silent.isEmpty()
                    ? reply.apply(withOwn(own, others.values()))
                    : Reply.error(
                        "UNKNOWN connections may remain at the nodes %s, which did not answer: repeat the command when they are back or removed"
                            .formatted(silent)));
          });
    });
  }

  /** The fields of {@code INFO} that count this node's clients. */
  static Map<String, Long> census(Clients clients) {
    Map<String, Long> fields = new LinkedHashMap<>();
    fields.put("connected_clients", (long) clients.open().size());
    fields.put(
        "blocked_clients",
        clients.open().stream()
            .filter(one -> one.stats().is(ClientStats.ClientFlag.WAITS))
            .count());
    fields.put("pubsub_clients", clients.open().stream().filter(Client::isSubscribed).count());
    return fields;
  }

  /** The sums of the {@link #census} of all nodes. */
  static CompletionStage<Map<String, Long>> censusOfAll(Call call) {
    CompletableFuture<Map<String, Long>> sums = new CompletableFuture<>();
    ask(
        call,
        Question.CENSUS,
        call.words(),
        answers -> {
          Map<String, Long> fields = new LinkedHashMap<>();
          for (Bytes answer : answers) {
            for (ByteReader in = new ByteReader(answer); in.remaining() > 0; ) {
              fields.merge(in.takeText(), in.takeVarint(), Long::sum);
            }
          }
          sums.complete(fields);
        });
    return sums;
  }

  /** Makes all nodes hold the messages of their clients, also with redirects. */
  static void announcePause(Call call, Runnable whenDone) {
    Bytes keyspace = Bytes.utf8(call.router().keyspace().name());
    ask(call, Question.PAUSED, List.of(keyspace), _ -> whenDone.run());
  }

  private static void ask(
      Call call, Question question, List<Bytes> sent, Consumer<List<Bytes>> whenDone) {
    long limit = question == Question.LIST ? call.backend().live().limits().message() : 0;
    Bytes own = answer(question, sent, call.client().id(), limit, call.backend());
    Consumer<Collection<Bytes>> withOwn = others -> whenDone.accept(withOwn(own, others));
    PeerNote note = note(question, sent, limit);
    Clients clients = call.backend().clients();
    if (call.redirects() && question != Question.PAUSED) {
      withOwn.accept(List.of());
    } else if (question == Question.LIST || question == Question.CENSUS) {
      clients.questions().ask(note, withOwn::accept);
    } else {
      clients.peers().ask(note, others -> withOwn.accept(others.values()));
    }
  }

  private static PeerNote note(Question question, List<Bytes> sent, long limit) {
    Bytes arguments = ByteWriter.encode(out -> out.putList(sent, out::putBytes));
    return new PeerNote(
        PeerNote.Topic.CLIENTS, QUESTIONS.indexOf(question), limit, Bytes.EMPTY, arguments);
  }

  /** A node without a Redis port answers with no bytes. */
  private static List<Bytes> withOwn(Bytes own, Collection<Bytes> others) {
    return Stream.concat(Stream.of(own), others.stream().filter(one -> one.length() > 0)).toList();
  }

  /** {@code asker} is the ID of the client that has sent the arguments; 0 at the other nodes. */
  private static Bytes answer(
      Question question, List<Bytes> arguments, long asker, long limit, RespBackend backend) {
    ByteWriter out = new ByteWriter();
    switch (question) {
      case LIST -> {
        return ClientList.lines(arguments, limit, backend);
      }
      case KILL -> out.putVarint(ClientKill.kill(arguments, asker, backend));
      case UNBLOCK -> out.putVarint(ClientCommands.unblock(arguments, backend.clients()));
      case PAUSED ->
          backend
              .clients()
              .publishPause()
              .begin(arguments.getFirst().utf8(), backend.settings().requests().timeout());
      case CENSUS ->
          census(backend.clients())
              .forEach((field, count) -> {
                out.putText(field);
                out.putVarint(count);
              });
    }
    return out.toBytes();
  }

  /** Adds up answers that are one number each. */
  static long sum(List<Bytes> answers) {
    return answers.stream().mapToLong(answer -> new ByteReader(answer).takeVarint()).sum();
  }
}
