package dev.memdi.edge.http.admin;

import dev.memdi.admin.json.AccountsJson;
import dev.memdi.admin.json.AccountsJson.Child;
import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import dev.memdi.api.Status;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.jdk.Futures;
import dev.memdi.cluster.peer.PeerNote;
import dev.memdi.cluster.peer.Peers;
import dev.memdi.config.PerSystem;
import dev.memdi.edge.http.route.RequestContext;
import dev.memdi.memory.MemoryAccount;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.actor.typed.ActorSystem;

/** Collects the memory accounts of all nodes. */
public final class NodeAccounts {
  private static final PeerNote QUESTION = new PeerNote(PeerNote.Topic.ACCOUNTS, 0, 0, Bytes.EMPTY);
  private static final PerSystem<NodeAccounts> INSTANCE = new PerSystem<>(_ -> new NodeAccounts());

  private volatile Peers peers = Peers.none();

  /** Lets the node report its account to its peers, and ask for theirs. */
  public static void share(ActorSystem<?> system, Peers peers) {
    peers.serve(QUESTION.topic(), (_, _) -> encode(MemoryAccount.of(system)));
    INSTANCE.of(system).peers = peers;
  }

  static CompletionStage<AccountsJson> ask(RequestContext context) {
    Peers peers = INSTANCE.of(context.backend().system()).peers;
    return Futures.<SortedMap<NodeId, Bytes>>of(done -> peers.ask(QUESTION, done))
        .thenApply(answers -> {
          answers.put(peers.self(), peers.askSelf(QUESTION));
          answers.values().removeIf(Bytes::isEmpty);
          return new AccountsJson(answers.entrySet().stream().map(NodeAccounts::decode).toList());
        });
  }

  private static Bytes encode(MemoryAccount account) {
    ByteWriter out = new ByteWriter();
    out.putLong(account.dataBytes());
    out.putLong(account.rules().data());
    out.putVarint(account.children().size());
    for (var child : account.children()) {
      out.putText(child.use().label());
      List.of(child.used(), child.limit(), child.waits(), child.refusals()).forEach(out::putLong);
    }
    return out.toBytes();
  }

  private static AccountsJson.Node decode(Map.Entry<NodeId, Bytes> answer) {
    ByteReader in = new ByteReader(answer.getValue());
    var data = new Status.Memory(in.takeLong(), in.takeLong());
    var children = in.takeList("children", () -> takeChild(in));
    return new AccountsJson.Node(answer.getKey().name(), data, children);
  }

  private static Child takeChild(ByteReader in) {
    return new Child(in.takeText(), in.takeLong(), in.takeLong(), in.takeLong(), in.takeLong());
  }
}
