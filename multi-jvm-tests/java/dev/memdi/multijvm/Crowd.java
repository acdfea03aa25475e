package dev.memdi.multijvm;

import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Locale;

/**
 * Clients that use a cluster at the same time, and the conditions that they meet.
 *
 * @param fillPercent how much of {@code memdi.limits.memory} the data take before the clients come
 * @param spread whether the clients use all nodes, or only one
 */
record Crowd(Layout layout, int fillPercent, boolean spread, Event event, List<Group> groups) {
  /** The keyspace of a crowd. */
  enum Layout {
    ONE_SHARD_IN_MEMORY("--shards 1 --durability memory"),
    EIGHT_SHARDS_IN_MEMORY("--shards 8 --durability memory"),
    ONE_SHARD_ON_DISK("--shards 1 --durability sync"),
    EIGHT_SHARDS_ON_DISK("--shards 8 --durability sync"),
    LEADERLESS_IN_MEMORY("--mode leaderless --durability memory --read quorum"),
    LEADERLESS_ON_DISK("--mode leaderless --durability sync"),
    LEADERLESS_WITH_ONE_COPY("--mode leaderless --durability memory --copies 1");

    /** The options of {@code memdi keyspace create}. */
    final String options;

    Layout(String options) {
      this.options = options;
    }

    boolean isLeaderless() {
      return options.contains("leaderless");
    }
  }

  /** What happens while the clients run. */
  enum Event {
    NO_EVENT,
    PAUSED_FOLLOWER,
    /** A follower has missed more writes than the log keeps, and returns as the clients come. */
    SNAPSHOT,
    BACKUP,
    /** Three of four nodes have the keyspace, and have copied most of it for the fourth. */
    COPY,
    /** The same copy serves. The retired shard still has its loan. */
    RETIRED_SHARD,
    /** A node gets SIGKILL, and starts again. */
    RESTART,
    /** A node gets SIGTERM, and starts again. */
    SIGTERM,
    /** The clients stay until the keyspace has four shards. */
    RESHARDING;

    static final List<Event> OF_OPERATORS = List.of(RESTART, SIGTERM, RESHARDING);

    boolean stopsNode() {
      return this == RESTART || this == SIGTERM;
    }

    boolean isLoan() {
      return this == COPY || this == RETIRED_SHARD;
    }
  }

  enum Protocol {
    RESP,
    HTTP,
    GRPC,
    JAVA
  }

  /** How a client combines the calls of one round. */
  enum Form {
    ALONE,
    PIPELINE,
    MULTI,
    SCRIPT
  }

  enum Reading {
    FAST,
    SLOWLY,
    /** Only after it has sent a whole round. */
    LATE,
    NEVER
  }

  /**
   * Clients that all do the same.
   *
   * @param bytes the size of a call's value, or of the data that it reads
   * @param calls the number of calls in a round
   * @param rounds a client that reads begins a round when it has the replies of the previous one
   */
  record Group(
      int clients,
      Protocol protocol,
      CrowdCall call,
      int bytes,
      Form form,
      int calls,
      int rounds,
      Reading reading) {
    /** Returns Redis clients that each make one call, and read its reply at once. */
    static Group of(int clients, CrowdCall call, int bytes) {
      return new Group(clients, Protocol.RESP, call, bytes, Form.ALONE, 1, 1, Reading.FAST);
    }

    Group over(Protocol other) {
      return new Group(clients, other, call, bytes, form, calls, rounds, reading);
    }

    Group in(Form other, int count) {
      return new Group(clients, protocol, call, bytes, other, count, rounds, reading);
    }

    Group times(int count) {
      return new Group(clients, protocol, call, bytes, form, calls, count, reading);
    }

    Group thatRead(Reading other) {
      return new Group(clients, protocol, call, bytes, form, calls, rounds, other);
    }

    /** Returns whether its clients wait for replies, and leave when they have all of them. */
    boolean finishes() {
      return reading != Reading.NEVER && !call.listens();
    }

    @Override
    public String toString() {
      String combined = form == Form.ALONE ? "" : ", %d in a %s".formatted(calls, words(form));
      String times = rounds == Integer.MAX_VALUE ? "without end" : rounds + " times";
      return "%d %s clients send '%s' (%d bytes%s) %s and read %s"
          .formatted(clients, protocol, call, bytes, combined, times, words(reading));
    }
  }

  static Crowd of(Layout layout, int fillPercent, Group... groups) {
    return new Crowd(layout, fillPercent, true, Event.NO_EVENT, List.of(groups));
  }

  Crowd with(Event other) {
    return new Crowd(layout, fillPercent, spread, other, groups);
  }

  Crowd atOneNode() {
    return new Crowd(layout, fillPercent, false, event, groups);
  }

  @Override
  public String toString() {
    return "%s, %d %% full, %s, at %s: %s"
        .formatted(
            words(layout),
            fillPercent,
            words(event),
            spread ? "all nodes" : "one node",
            groups.stream().map(Group::toString).collect(joining("; ")));
  }

  private static String words(Enum<?> constant) {
    return constant.name().toLowerCase(Locale.ROOT).replace('_', ' ');
  }
}
