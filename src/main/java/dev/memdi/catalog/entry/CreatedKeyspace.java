package dev.memdi.catalog.entry;

import dev.memdi.api.Ack;
import dev.memdi.api.Consistency;
import dev.memdi.api.Durability;
import dev.memdi.api.EngineNames;
import dev.memdi.api.Keyspace;
import dev.memdi.api.LeaderlessKeyspace;
import dev.memdi.api.NodeId;
import dev.memdi.api.OnMajorityLoss;
import dev.memdi.api.Quota;
import dev.memdi.api.Siblings;
import dev.memdi.api.jdk.Words;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A keyspace that was created at run time.
 *
 * @param initialVoters the processes that bootstrap its shards; without leaders, all that were
 *     running
 * @param leaderless its settings if it has no leaders
 * @param engine the storage engine that a node chooses when it starts the keyspace
 */
public record CreatedKeyspace(
    Keyspace keyspace,
    List<InitialVoter> initialVoters,
    Optional<LeaderlessKeyspace> leaderless,
    String engine) {
  private static final String ENGINE = "engine";
  private static final String INITIAL_VOTERS = "founders";
  private static final String MODE = "mode";
  private static final String LEADERLESS = "leaderless";
  private static final String COPIES = "copies";
  private static final String SIBLINGS = "siblings";

  /** A node's process, and where others reach it. */
  public record InitialVoter(NodeId id, String address) {
    @Override
    public String toString() {
      return id + "@" + address;
    }

    public static String text(List<InitialVoter> initialVoters) {
      return initialVoters.stream().map(InitialVoter::toString).collect(Collectors.joining(","));
    }

    /** Throws an {@link IllegalArgumentException} if the text is none of {@link #text}. */
    public static List<InitialVoter> list(String text) {
      return text.isEmpty()
          ? List.of()
          : Stream.of(text.split(",")).map(InitialVoter::parse).toList();
    }

    private static InitialVoter parse(String text) {
      int address = text.lastIndexOf('@');
      int incarnation = text.lastIndexOf('#', address);
      if (incarnation < 1) {
        throw new IllegalArgumentException("'%s' is no initial voter".formatted(text));
      }
      return new InitialVoter(
          new NodeId(
              text.substring(0, incarnation),
              Long.parseUnsignedLong(text.substring(incarnation + 1, address), 16)),
          text.substring(address + 1));
    }
  }

  public CreatedKeyspace {
    initialVoters = List.copyOf(initialVoters);
  }

  /** A keyspace with leaders. */
  public CreatedKeyspace(Keyspace keyspace, List<InitialVoter> initialVoters) {
    this(keyspace, initialVoters, Optional.empty(), EngineNames.MEMORY);
  }

  /** A leaderless keyspace. */
  public CreatedKeyspace(LeaderlessKeyspace keyspace, List<InitialVoter> initialVoters) {
    this(keyspace.view(), initialVoters, Optional.of(keyspace), EngineNames.MEMORY);
  }

  public String name() {
    return keyspace.name();
  }

  /** Its name; without leaders, {@link LeaderlessKeyspace#id}. */
  public String id() {
    return leaderless.map(LeaderlessKeyspace::id).orElseGet(this::name);
  }

  /** The first of the numbers that the catalog has given to it. */
  public int number() {
    return leaderless.map(LeaderlessKeyspace::number).orElseGet(keyspace::first);
  }

  /** The number after its last one. */
  public int end() {
    return leaderless.isPresent() ? number() + 1 : keyspace.end();
  }

  public CatalogEntry toEntry() {
    return engine.equals(EngineNames.MEMORY) ? settings() : settings().with(ENGINE, engine);
  }

  private CatalogEntry settings() {
    if (leaderless.isPresent()) {
      return leaderlessEntry(leaderless.get())
          .with(INITIAL_VOTERS, InitialVoter.text(initialVoters));
    }
    return QuotaEntries.entry(keyspace.quota())
        .with("first", Integer.toString(keyspace.first()))
        .with("shards", Integer.toString(keyspace.shards()))
        .with("durability", Words.of(keyspace.durability()))
        .with("on-majority-loss", Words.of(keyspace.onMajorityLoss()))
        .with("ack", Words.of(keyspace.ack()))
        .with("read", Words.of(keyspace.read()))
        .with(INITIAL_VOTERS, InitialVoter.text(initialVoters));
  }

  /** Returns this keyspace with another quota. */
  public CreatedKeyspace with(Quota quota) {
    return new CreatedKeyspace(keyspace.with(quota), initialVoters, leaderless, engine);
  }

  /** Returns this keyspace with another engine. */
  public CreatedKeyspace withEngine(String other) {
    return new CreatedKeyspace(keyspace, initialVoters, leaderless, other);
  }

  /** Empty if the entry is not that of a keyspace, as this version knows them. */
  static Optional<CreatedKeyspace> parse(String name, CatalogEntry entry) {
    String engine = entry.fields().getOrDefault(ENGINE, EngineNames.MEMORY);
    return parseSettings(name, entry).map(created -> created.withEngine(engine));
  }

  private static Optional<CreatedKeyspace> parseSettings(String name, CatalogEntry entry) {
    try {
      if (entry.field(MODE).equals(LEADERLESS)) {
        return Optional.of(
            new CreatedKeyspace(
                parseLeaderless(name, entry), InitialVoter.list(entry.field(INITIAL_VOTERS))));
      }
      Keyspace keyspace =
          new Keyspace(
              name,
              Integer.parseInt(entry.field("first")),
              Integer.parseInt(entry.field("shards")),
              value(Durability.class, entry.field("durability")),
              value(OnMajorityLoss.class, entry.field("on-majority-loss")),
              value(Ack.class, entry.field("ack")),
              value(Consistency.class, entry.field("read")),
              QuotaEntries.quota(entry));
      return keyspace.isCreated()
          ? Optional.of(
              new CreatedKeyspace(
                  keyspace,
                  Stream.of(entry.field(INITIAL_VOTERS).split(","))
                      .map(InitialVoter::parse)
                      .toList()))
          : Optional.empty();
    } catch (IllegalArgumentException e) { // a later version may have other durabilities
      return Optional.empty();
    }
  }

  private static <E extends Enum<E>> E value(Class<E> type, String word) {
    return Enum.valueOf(type, word.toUpperCase(Locale.ROOT));
  }

  /**
   * The fields are named as in {@code memdi.keyspaces}; {@code copies} is missing if all nodes have
   * all keys.
   */
  private static CatalogEntry leaderlessEntry(LeaderlessKeyspace keyspace) {
    CatalogEntry entry =
        CatalogEntry.EMPTY
            .with(MODE, LEADERLESS)
            .with("number", Integer.toString(keyspace.number()))
            .with("durability", Words.of(keyspace.durability()))
            .with("ack", Words.of(keyspace.ack()))
            .with("read", Words.of(keyspace.read()))
            .with("merge", keyspace.siblings().shown() ? SIBLINGS : "last")
            .with("blind", Words.of(keyspace.siblings().blind()));
    return keyspace.copies() == LeaderlessKeyspace.EVERYWHERE
        ? entry
        : entry.with(COPIES, Integer.toString(keyspace.copies()));
  }

  /**
   * @throws IllegalArgumentException if a later version has written something else
   */
  private static LeaderlessKeyspace parseLeaderless(String name, CatalogEntry entry) {
    LeaderlessKeyspace keyspace =
        new LeaderlessKeyspace(
            name,
            Integer.parseInt(entry.field("number")),
            value(Durability.class, entry.field("durability")),
            value(Ack.class, entry.field("ack")),
            value(Consistency.class, entry.field("read")),
            new Siblings(
                entry.field("merge").equals(SIBLINGS),
                value(Siblings.Blind.class, entry.field("blind"))),
            entry.field(COPIES).isEmpty()
                ? LeaderlessKeyspace.EVERYWHERE
                : Integer.parseInt(entry.field(COPIES)));
    if (!keyspace.isCreated()) {
      throw new IllegalArgumentException(name + " has the number of a configured keyspace");
    }
    return keyspace;
  }
}
