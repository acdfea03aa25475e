package dev.memdi.sim.engine;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.apache.pekko.actor.ExtendedActorSystem;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.dispatch.Mailbox;
import org.jspecify.annotations.Nullable;

/**
 * One process of a node: an actor system with its ready tasks, its timers, and its side of the
 * network. After it has ended, none of its code runs again.
 */
final class Life {
  private final SimNode node;
  private final int number;
  private final ArrayList<Runnable> ready = new ArrayList<>();
  private final Timers timers;
  private final Queue<SimPacket> held = new ArrayDeque<>();
  private final List<@Nullable ReliableLink> reliableLinks = new ArrayList<>();
  private final List<Thread> coroutines = new ArrayList<>();
  private boolean ended;

  private @Nullable ActorSystem<?> system;
  private @Nullable SimEndpoint endpoint;

  Life(SimNode node, int number) {
    this.node = node;
    this.number = number;
    this.timers = new Timers(node.clock());
  }

  SimNode node() {
    return node;
  }

  /** 1 for the first life of a node. */
  int number() {
    return number;
  }

  boolean ended() {
    return ended;
  }

  void end() {
    ended = true;
    ready.clear();
    held.clear();
    coroutines.forEach(Thread::interrupt);
  }

  /** A coroutine works only while the world's thread waits for it. */
  void startCoroutine(Runnable task) {
    coroutines.removeIf(thread -> !thread.isAlive());
    coroutines.add(Thread.ofPlatform().daemon().start(task));
  }

  // ---- tasks and timers ---------------------------------------------------------------------

  /** Called by the node's executors. */
  void makeReady(Runnable task) {
    if (node.world().home().admits("a task") && !ended) {
      long delay =
          task instanceof Mailbox mailbox && mailbox.actor() != null
              ? node.delayOf(mailbox.actor().self().path().name())
              : 0;
      if (delay > 0) {
        timers.add(delay, () -> ready.add(task));
      } else {
        ready.add(task);
      }
    }
  }

  int readyTasks() {
    return ready.size();
  }

  /** Takes one out; the order of the others does not matter, as they are picked at random. */
  Runnable takeReady(int index) {
    Runnable task = ready.get(index);
    Runnable last = ready.removeLast();
    if (last != task) {
      ready.set(index, last);
    }
    return task;
  }

  Timers timers() {
    return timers;
  }

  // ---- the actor system and its side of the network -------------------------------------------

  /** Called when remoting starts, in the middle of the actor system's own start. */
  void attach(ExtendedActorSystem classic) {
    endpoint = new SimEndpoint(classic, node.world().network().wire());
  }

  SimEndpoint endpoint() {
    if (endpoint == null) {
      throw new IllegalStateException(node.name() + " has no remoting yet");
    }
    return endpoint;
  }

  void started(ActorSystem<?> started) {
    system = started;
  }

  ActorSystem<?> system() {
    if (system == null) {
      throw new IllegalStateException(node.name() + " is still starting");
    }
    return system;
  }

  /** The process is stopped: what is sent to it waits in the socket's buffer. */
  void hold(SimPacket packet) {
    held.add(packet);
  }

  /** Delivers the messages that arrived during a pause, one at a time between other steps. */
  void readHeld() {
    World world = node.world();
    while (!held.isEmpty()) {
      SimPacket packet = held.remove();
      world.plan(
          world.nanos(),
          () -> {
            if (!ended) {
              world.network().deliver(packet, this);
            }
          });
    }
  }

  ReliableLink reliableLinkTo(SimNode to) {
    while (reliableLinks.size() <= to.index()) {
      reliableLinks.add(null);
    }
    ReliableLink link = reliableLinks.get(to.index());
    if (link == null) {
      link = new ReliableLink(this, to);
      reliableLinks.set(to.index(), link);
    }
    return link;
  }
}
