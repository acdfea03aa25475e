package dev.memdi.raft;

import dev.memdi.api.NodeId;
import dev.memdi.raft.core.Input;
import dev.memdi.raft.core.Progress;
import dev.memdi.raft.core.RaftCore;
import dev.memdi.raft.core.Role;
import dev.memdi.raft.core.log.Log;
import dev.memdi.raft.storage.WrittenLog;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Gives a leader's core the entries that its members lack, and that only its disk still has. It
 * holds one page for each such member.
 */
final class DiskCatchUp {
  /**
   * After this many election timeouts without its page, a member gets a snapshot. A sick leader
   * waits half a timeout: its disk may hang, and then no write commits without that member.
   */
  private static final int PATIENCE = 10;

  private static final class Reading {
    final long since;
    boolean isRequested;
    @Nullable Log page;

    Reading(long since) {
      this.since = since;
    }
  }

  private final WrittenLog written;
  private final Executor thread;
  private final Predicate<NodeId> isSick;
  private final Runnable failed;
  private final Map<NodeId, Reading> readings = new HashMap<>();
  private long term; // of the readings

  /**
   * @param thread runs tasks on the thread that calls this object, and then {@link #send}
   */
  DiskCatchUp(WrittenLog written, Executor thread, Predicate<NodeId> isSick, Runnable failed) {
    this.isSick = isSick;
    this.written = written;
    this.thread = thread;
    this.failed = failed;
  }

  /** Call it when a member has answered, a page has arrived, or time has passed. */
  void send(RaftCore core, long now, Consumer<Input> step) {
    if (!(core.role() instanceof Role.Leader leader) || term != core.term()) {
      term = core.term();
      readings.clear();
      return;
    }
    if (!readings.isEmpty()) {
      readings.keySet().retainAll(leader.peers().keySet());
    } else if (leader.onDiskAfter() >= core.log().baseIndex()) {
      return; // the heap has all that the disk has
    }
    leader
        .peers()
        .forEach((id, member) -> {
          if (leader.sendsFromDisk(member, core.log())
              && now - member.heardAt() < core.parameters().quorumNanos()) {
            send(core, id, member, now, step);
          } else {
            readings.remove(id);
          }
        });
  }

  private void send(RaftCore core, NodeId id, Progress member, long now, Consumer<Input> step) {
    long sent = member.next() - 1;
    Reading reading = readings.computeIfAbsent(id, _ -> new Reading(now));
    Log page = reading.page;
    if (page != null && page.holds(sent) && sent < page.lastIndex()) {
      step.accept(new Input.SendPage(id, page));
    } else if (page != null) {
      boolean streams = member.mode() instanceof Progress.Mode.Streaming;
      if (sent != page.lastIndex() || member.match() >= page.baseIndex() || !streams) {
        readings.remove(id); // so at most two pages are in flight
        send(core, id, member, now, step);
      }
    } else if (now - reading.since > patience(core)) {
      giveUp();
    } else if (!reading.isRequested) {
      reading.isRequested =
          written.read(
              sent,
              read ->
                  thread.execute(
                      () -> read.ifPresentOrElse(it -> reading.page = it, this::giveUp)));
    }
  }

  private long patience(RaftCore core) {
    long timeout = core.parameters().quorumNanos();
    return isSick.test(core.self()) ? timeout / 2 : PATIENCE * timeout;
  }

  private void giveUp() {
    failed.run();
    readings.clear();
    written.giveUp();
  }
}
