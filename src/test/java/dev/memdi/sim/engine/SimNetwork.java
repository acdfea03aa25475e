package dev.memdi.sim.engine;

import static java.util.Comparator.comparing;

import java.util.Collection;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.BiPredicate;
import java.util.function.Predicate;
import org.apache.pekko.actor.ActorPath;
import org.apache.pekko.actor.ActorRef;
import org.apache.pekko.dispatch.sysmsg.SystemMessage;
import org.jspecify.annotations.Nullable;

/**
 * The simulated network. Messages cross it as bytes. The seed decides whether and when each
 * arrives, within the limits of its {@linkplain LinkProfile link}. A cut link drops a message at
 * its arrival time.
 */
public final class SimNetwork {
  private final World world;
  private final SplittableRandom random;
  private final SimWire wire = new SimWire();
  private final Map<String, SimNode> nodesByHost = new HashMap<>();
  private final Links links = new Links();
  private final Set<Disturbance> disturbances = new LinkedHashSet<>();
  private final long[] counts = new long[PacketFate.values().length];
  private long bytes;

  SimNetwork(World world, SplittableRandom random) {
    this.world = world;
    this.random = random;
  }

  // ---- what links are like ----------------------------------------------------------------------

  /** Sets the profile of all links that have none of their own. */
  public void profile(LinkProfile profile) {
    links.profile(profile);
  }

  /** Sets the profile of one direction; null for the default profile. */
  public void profile(SimNode from, SimNode to, @Nullable LinkProfile profile) {
    links.profile(from, to, profile);
  }

  // ---- faults -----------------------------------------------------------------------------------

  /** Drops all messages between the two nodes. */
  public Disturbance cut(SimNode a, SimNode b) {
    return cut(a + "-" + b, List.of(links.between(a, b), links.between(b, a)));
  }

  /** Drops the messages from one node to another, but not those in the other direction. */
  public Disturbance cutOneWay(SimNode from, SimNode to) {
    return cut(from + ">" + to, List.of(links.between(from, to)));
  }

  /** Drops all messages between these nodes and the other current nodes. */
  public Disturbance split(Collection<SimNode> side) {
    List<SimNode> inOrder = side.stream().sorted(comparing(SimNode::index)).toList();
    return cut(inOrder + "|", link -> side.contains(link.from()) != side.contains(link.to()));
  }

  /** Drops all messages to this node, but not those that it sends. */
  public Disturbance deafen(SimNode node) {
    return cut(">" + node, link -> link.to() == node);
  }

  /** Drops all messages from this node, but not those that it receives. */
  public Disturbance mute(SimNode node) {
    return cut(node + ">", link -> link.from() == node);
  }

  /** Makes links worse, on top of all else that is wrong with them. */
  public Disturbance worsen(LinkProfile by) {
    return worsen((from, to) -> true, by);
  }

  /** Makes some links worse, on top of all else that is wrong with them. */
  public Disturbance worsen(BiPredicate<SimNode, SimNode> which, LinkProfile by) {
    var worsening = new LinkDegradation(which, by);
    links.worsen(worsening);
    return begin("worsen " + by, () -> links.restore(worsening));
  }

  /** Whether the messages between two nodes are dropped, in either direction. */
  public boolean isCut(SimNode a, SimNode b) {
    return links.between(a, b).isCut() || links.between(b, a).isCut();
  }

  /** Heals whatever is wrong. Profiles stay as they were set. */
  public void heal() {
    List.copyOf(disturbances).forEach(Disturbance::heal);
  }

  private Disturbance cut(String what, Predicate<SimLink> which) {
    return cut(what, links.all().filter(which).toList());
  }

  private Disturbance cut(String what, List<SimLink> links) {
    links.forEach(link -> link.cut(1));
    return begin("cut " + what, () -> links.forEach(link -> link.cut(-1)));
  }

  private Disturbance begin(String what, Runnable undo) {
    world.trace().note(world.nanos(), "network", what);
    var disturbance =
        new Disturbance() {
          @Override
          public void heal() {
            if (disturbances.remove(this)) {
              undo.run();
              world.trace().note(world.nanos(), "network", "heal " + what);
            }
          }
        };
    disturbances.add(disturbance);
    return disturbance;
  }

  // ---- counters ---------------------------------------------------------------------------------

  public long count(PacketFate fate) {
    return counts[fate.ordinal()];
  }

  /** How often each thing happened so far. */
  public Map<PacketFate, Long> counts() {
    var all = new EnumMap<PacketFate, Long>(PacketFate.class);
    for (PacketFate fate : PacketFate.values()) {
      all.put(fate, counts[fate.ordinal()]);
    }
    return all;
  }

  /** Bytes of serialized messages sent so far. */
  public long bytes() {
    return bytes;
  }

  void tally(PacketFate fate) {
    counts[fate.ordinal()]++;
  }

  // ---- the way of a message ---------------------------------------------------------------------

  void send(Life from, Object message, @Nullable ActorRef sender, ActorPath to) {
    SimPacket packet;
    SimNode target = nodesByHost.get(to.address().getHost().orElse(""));
    if (target == null) {
      tally(PacketFate.UNREACHABLE);
      return;
    }
    SimLink link = links.between(from.node(), target);
    try {
      SimEndpoint endpoint = from.endpoint();
      packet = new SimPacket(this, link, endpoint.seal(message), to, endpoint.pathOf(sender));
    } catch (RuntimeException e) {
      // Pekko logs it and drops the message. Here it is a bug of the program under test.
      world.fail(new IllegalStateException("can't send a " + message.getClass().getName(), e));
      return;
    }
    tally(PacketFate.SENT);
    bytes += packet.payload().bytes().length;
    if (message instanceof SystemMessage) {
      from.reliableLinkTo(target).send(packet);
    } else if (chance(link.current().loss())) {
      fate(PacketFate.LOST, packet);
    } else {
      post(packet);
      if (chance(link.current().duplication())) {
        fate(PacketFate.DUPLICATED, packet);
        post(packet.copy());
      }
    }
  }

  private void post(SimPacket packet) {
    SimLink link = packet.link();
    world.plan(link.arrival(world.nanos() + delay(link), this), packet);
  }

  /** How long a message takes this time. */
  long delay(SimLink link) {
    LinkProfile profile = link.current();
    long range = profile.maxDelayNanos() - profile.minDelayNanos();
    long delay = profile.minDelayNanos() + (range == 0 ? 0 : random.nextLong(range + 1));
    if (delay > link.usual().maxDelayNanos()) {
      tally(PacketFate.DELAYED);
    }
    return delay;
  }

  void arrive(SimPacket packet) {
    Life receiver = packet.link().to().lifeOrNull();
    if (receiver == null) {
      fate(PacketFate.UNREACHABLE, packet);
    } else if (packet.link().isCut()) {
      fate(PacketFate.CUT, packet);
    } else {
      deliver(packet, receiver);
    }
  }

  void deliver(SimPacket packet, Life receiver) {
    if (receiver.node().paused()) {
      fate(PacketFate.HELD, packet);
      receiver.hold(packet);
    } else {
      fate(PacketFate.DELIVERED, packet);
      receiver.endpoint().open(packet);
    }
  }

  /** Whether a message that is sent again until it arrives gets through this time. */
  boolean passes(SimLink link) {
    return !link.isCut() && !chance(link.current().loss());
  }

  private boolean chance(double of) {
    return of > 0 && random.nextDouble() < of;
  }

  private void fate(PacketFate fate, SimPacket packet) {
    tally(fate);
    world.trace().packet(world.nanos(), fate, packet);
  }

  SimWire wire() {
    return wire;
  }

  void added(SimNode node) {
    nodesByHost.put(node.name(), node);
    links.added(node);
  }

  void close() {
    wire.close();
  }
}
