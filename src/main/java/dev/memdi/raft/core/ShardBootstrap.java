package dev.memdi.raft.core;

import dev.memdi.api.ClusterView;
import dev.memdi.api.NodeId;
import dev.memdi.raft.core.log.Configuration;
import dev.memdi.raft.core.log.Member;
import dev.memdi.raft.core.log.Peer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Creates a shard exactly once. It works like the first phase of Paxos, with the whole set of nodes
 * as the quorum. A blank replica proposes a set of initial voters to every node in view. Each node
 * that is blank too promises to ignore lower ballots, and returns the sets that it has promised
 * before. A node that holds any data of the shard reports that, which is a veto. The proposer
 * declares the set when all nodes have promised, and no majority of an earlier set can have created
 * the shard.
 *
 * <pre>
 *   proposer ── Prepare(ballot, voters) ──► every node in view
 *            ◄─ Promise(ballot, earlier) | Exists(voters) ──
 *            ── Declare(ballot, voters) ──► each voter: created, unless it promised a later ballot
 * </pre>
 *
 * <p>After a veto, the proposer retries the proposal with the initial voters of the existing shard,
 * for those of them that never received their declaration. In that case it need not wait for every
 * node, but it declares the set only to nodes whose promise it has.
 *
 * <p>Where the initial voters are agreed on elsewhere, as the catalog does for keyspaces that are
 * created at run time, nothing of this is needed: each of them starts with that set. They never
 * promise anything, so no other set can be declared while one of them is in view.
 *
 * <p>The initial voters identify a shard, and replicas ignore messages of a shard with other
 * initial voters. So two shards could exist only if a majority of each set of initial voters had
 * created its own. A node creates a shard once, and before that it has reported every other set
 * that it promised to its proposer. A majority of each such set has then promised the later ballot,
 * and can't follow the earlier one, or consists of incarnations that are known to be dead.
 *
 * @param promised the highest ballot promised
 * @param earlier the sets promised so far
 * @param attempt the own proposal in progress
 */
public record ShardBootstrap(
    Peer self, Ballot promised, List<InitialVoters> earlier, Optional<Attempt> attempt) {

  public static ShardBootstrap blank(Peer self) {
    return new ShardBootstrap(self, new Ballot(0, self.id()), List.of(), Optional.empty());
  }

  /** Orders proposals by round, and then by proposer. */
  public record Ballot(long round, NodeId proposer) implements Comparable<Ballot> {
    @Override
    public int compareTo(Ballot other) {
      return Comparator.comparingLong(Ballot::round)
          .thenComparing(Ballot::proposer)
          .compare(this, other);
    }
  }

  /** A shard's initial voters. Their identities determine the shard's lineage. */
  public record InitialVoters(List<Peer> peers) {
    public InitialVoters {
      peers = peers.stream().sorted(Comparator.comparing(Peer::id)).toList();
    }

    public boolean include(NodeId id) {
      return peers.stream().anyMatch(p -> p.id().equals(id));
    }

    public Configuration configuration() {
      return Configuration.of(peers.stream().map(Member::voter).toList());
    }

    /** A hash that is the same for the same initial voters, and in practice never for others. */
    public long lineage() {
      long hash = 1125899906842597L;
      for (Peer peer : peers) {
        for (char c : peer.id().name().toCharArray()) {
          hash = 31 * hash + c;
        }
        hash = Long.rotateLeft(hash ^ peer.id().incarnation(), 17) * 0x9E3779B97F4A7C15L;
      }
      return hash;
    }
  }

  /**
   * A proposal in progress: the nodes that were asked, and their answers.
   *
   * @param exist whether a node holds data of the shard with these initial voters
   */
  public record Attempt(
      Ballot ballot,
      InitialVoters initialVoters,
      List<Peer> asked,
      SortedMap<NodeId, List<InitialVoters>> promises,
      boolean exist) {

    private boolean promisedByEveryone() {
      return asked.stream().allMatch(peer -> promises.containsKey(peer.id()));
    }

    private Attempt existing() {
      return new Attempt(ballot, initialVoters, asked, promises, true);
    }

    private Attempt promisedBy(NodeId from, List<InitialVoters> earlier) {
      SortedMap<NodeId, List<InitialVoters>> more = new TreeMap<>(promises);
      more.put(from, earlier);
      return new Attempt(ballot, initialVoters, asked, more, exist);
    }
  }

  public sealed interface Message {
    record Prepare(Ballot ballot, InitialVoters initialVoters, Peer from) implements Message {}

    record Promise(Ballot ballot, NodeId from, List<InitialVoters> earlier) implements Message {}

    /** The ballot was too low. The next one must be higher than {@code promised}. */
    record Outbid(Ballot ballot, Ballot promised) implements Message {}

    /** The sender holds data of the shard with these initial voters. */
    record Exists(Ballot ballot, InitialVoters initialVoters) implements Message {}

    record Declare(Ballot ballot, InitialVoters initialVoters) implements Message {}

    /**
     * The sender holds no data of the shard, and would become a member if the shard has members. If
     * replicas outlive their processes, only the replica itself can know that.
     */
    record Blank(Peer from) implements Message {}
  }

  /** The reaction of a blank replica. */
  public record Reaction(ShardBootstrap next, List<Send> sends, Optional<InitialVoters> declared) {
    /** A reaction that sends nothing, and has the next state {@code bootstrap}. */
    public static Reaction nothing(ShardBootstrap bootstrap) {
      return new Reaction(bootstrap, List.of(), Optional.empty());
    }
  }

  public record Send(Peer to, Message message) {}

  /**
   * Starts or retries a proposal if this node sees at least {@code expect} nodes, can reach all of
   * them, and is the first of them by name. A node that has promised a set before may also do so,
   * because those initial voters may have created the shard without it. Called periodically until
   * the shard is created.
   */
  public Reaction prepare(ClusterView view, int expect) {
    boolean all =
        view.nodes().size() >= expect
            && view.nodes().stream().allMatch(ClusterView.Node::reachable)
            && (view.nodes().getFirst().id().equals(self.id()) || !earlier.isEmpty());
    if (!all) {
      return Reaction.nothing(this);
    }
    List<Peer> seen = view.nodes().stream().map(n -> new Peer(n.id(), n.address())).toList();
    InitialVoters initialVoters = new InitialVoters(seen.subList(0, expect));
    // A new ballot would void the promises in flight. On a slow machine, none would ever count.
    return current(promised)
        .filter(open -> !open.exist() && !open.promisedByEveryone())
        .filter(open -> open.initialVoters().equals(initialVoters) && open.asked().equals(seen))
        .map(this::send)
        .orElseGet(() -> ask(initialVoters, seen, false));
  }

  /**
   * Uses a new ballot for each set. A ballot never stands for two sets, so it binds the proposer at
   * once.
   */
  private Reaction ask(InitialVoters initialVoters, List<Peer> asked, boolean exist) {
    Ballot ballot = new Ballot(promised.round() + 1, self.id());
    return send(new Attempt(ballot, initialVoters, asked, new TreeMap<>(), exist));
  }

  private Reaction send(Attempt next) {
    Message prepare = new Message.Prepare(next.ballot(), next.initialVoters(), self);
    return new Reaction(
        new ShardBootstrap(self, next.ballot(), earlier, Optional.of(next)),
        next.asked().stream().map(peer -> new Send(peer, prepare)).toList(),
        Optional.empty());
  }

  public Reaction receive(Message message, ClusterView view) {
    return switch (message) {
      case Message.Prepare prepare -> promise(prepare);
      case Message.Promise promise -> collect(promise, view);
      case Message.Outbid outbid -> outbid(outbid);
      case Message.Exists exists -> adopt(exists, view);
      case Message.Declare declare -> declared(declare);
      case Message.Blank blank -> Reaction.nothing(this);
    };
  }

  private Reaction promise(Message.Prepare prepare) {
    if (prepare.ballot().compareTo(promised) < 0) {
      return new Reaction(
          this,
          List.of(new Send(prepare.from(), new Message.Outbid(prepare.ballot(), promised))),
          Optional.empty());
    }
    List<InitialVoters> known = new ArrayList<>(earlier);
    if (!known.contains(prepare.initialVoters())) {
      known.add(prepare.initialVoters());
    }
    Message promise = new Message.Promise(prepare.ballot(), self.id(), earlier);
    return new Reaction(
        new ShardBootstrap(self, prepare.ballot(), known, attempt),
        List.of(new Send(prepare.from(), promise)),
        Optional.empty());
  }

  private Reaction collect(Message.Promise promise, ClusterView view) {
    return current(promise.ballot())
        .map(asking -> declare(asking.promisedBy(promise.from(), promise.earlier()), view))
        .orElse(Reaction.nothing(this));
  }

  private Optional<Attempt> current(Ballot ballot) {
    return attempt.filter(asking -> asking.ballot().equals(ballot));
  }

  /** Declares the set, if that is allowed, to the initial voters that have promised. */
  private Reaction declare(Attempt next, ClusterView view) {
    List<Send> sends = new ArrayList<>();
    boolean answered = next.exist() || next.promisedByEveryone();
    if (answered && supersedesAllEarlier(next, view)) {
      for (Peer initialVoter : next.initialVoters().peers()) {
        if (next.promises().containsKey(initialVoter.id())) {
          sends.add(
              new Send(initialVoter, new Message.Declare(next.ballot(), next.initialVoters())));
        }
      }
    }
    return new Reaction(
        new ShardBootstrap(self, promised, earlier, Optional.of(next)), sends, Optional.empty());
  }

  /** Whether no earlier set can still get a majority. */
  private static boolean supersedesAllEarlier(Attempt attempt, ClusterView view) {
    for (List<InitialVoters> known : attempt.promises().values()) {
      for (InitialVoters initialVoters : known) {
        SortedSet<NodeId> out = new TreeSet<>();
        for (Peer peer : initialVoters.peers()) {
          boolean dead = view.node(peer.id()).isEmpty() && view.named(peer.id().name()).isPresent();
          if (dead || attempt.promises().containsKey(peer.id())) {
            out.add(peer.id());
          }
        }
        if (!initialVoters.equals(attempt.initialVoters())
            && out.size() <= initialVoters.peers().size() / 2) {
          return false;
        }
      }
    }
    return true;
  }

  private Reaction outbid(Message.Outbid outbid) {
    if (current(outbid.ballot()).isEmpty()) {
      return Reaction.nothing(this);
    }
    Ballot atLeast =
        outbid.promised().compareTo(promised) > 0
            ? new Ballot(outbid.promised().round(), promised.proposer())
            : promised;
    return Reaction.nothing(new ShardBootstrap(self, atLeast, earlier, Optional.empty()));
  }

  /** The shard exists. Its initial voters are asked again, because some may not know of it. */
  private Reaction adopt(Message.Exists exists, ClusterView view) {
    Optional<Attempt> asking = current(exists.ballot());
    if (asking.isPresent() && asking.get().initialVoters().equals(exists.initialVoters())) {
      return declare(asking.get().existing(), view);
    }
    return asking.isPresent() && !asking.get().exist()
        ? ask(exists.initialVoters(), asking.get().asked(), true)
        : Reaction.nothing(this);
  }

  private Reaction declared(Message.Declare declare) {
    boolean mine =
        declare.initialVoters().include(self.id()) && declare.ballot().compareTo(promised) >= 0;
    return mine
        ? new Reaction(this, List.of(), Optional.of(declare.initialVoters()))
        : Reaction.nothing(this);
  }
}
