package dev.memdi.routing;

import dev.memdi.api.Keyspace;
import dev.memdi.api.Keyspaces;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The routers of all keyspaces of a cluster. Keyspaces can be created and dropped, so each call
 * returns the current routers.
 *
 * @param withLeaders in the order of the keyspaces; the first serves requests that name no keyspace
 * @param withoutLeaders those of keyspaces without leaders, which have no shards
 * @param internal the keyspace of a shard that no client can use
 */
public record Routers(
    Supplier<List<Router>> withLeaders,
    Supplier<List<Router>> withoutLeaders,
    IntFunction<Optional<Keyspace>> internal) {

  /** Creates the routers of a cluster without leaderless keyspaces. */
  public Routers(List<Router> inOrder) {
    List<Router> fixed = List.copyOf(inOrder);
    this(() -> fixed, List::of, _ -> Optional.empty());
  }

  /** Returns these routers with a live view of the routers of leaderless keyspaces. */
  public Routers beside(Supplier<List<Router>> others) {
    return new Routers(withLeaders, others, internal);
  }

  /**
   * These routers, with the names of keyspaces that no client can use.
   *
   * @param keyspaces those of all shards on this node
   */
  public Routers andInternal(IntFunction<Optional<Keyspace>> keyspaces) {
    return new Routers(withLeaders, withoutLeaders, keyspaces);
  }

  /** Returns these routers, followed by a live view of {@code created}. */
  public Routers and(Supplier<List<Router>> created) {
    List<Router> first = inOrder();
    return new Routers(
        new DerivedList<>(
            created, further -> Stream.concat(first.stream(), further.stream()).toList()),
        withoutLeaders,
        internal);
  }

  /** Wraps each of these routers, also those that come later. */
  public <T extends Router> Supplier<List<T>> wrapped(Function<Router, T> wrapper) {
    return new DerivedList<>(this::inOrder, routers -> routers.stream().map(wrapper).toList());
  }

  /** Wraps each router of a leaderless keyspace, also those that come later. */
  public <T extends Router> Supplier<List<T>> leaderlessWrapped(Function<Router, T> wrapper) {
    return new DerivedList<>(this::leaderless, routers -> routers.stream().map(wrapper).toList());
  }

  /** Returns these routers, each in a wrapper. */
  public Routers with(Function<Router, Router> wrapper) {
    return new Routers(wrapped(wrapper), leaderlessWrapped(wrapper), internal);
  }

  public List<Router> inOrder() {
    return withLeaders.get();
  }

  public List<Router> leaderless() {
    return withoutLeaders.get();
  }

  /** The routers of all keyspaces, first those with leaders. */
  public List<Router> all() {
    return Stream.concat(inOrder().stream(), leaderless().stream()).toList();
  }

  /** The keyspaces that have leaders. */
  public Keyspaces keyspaces() {
    return new Keyspaces(inOrder().stream().map(Router::keyspace).toList());
  }

  /** The keyspace that a shard or a partition belongs to. */
  public Optional<Keyspace> keyspaceOf(int shard) {
    return all().stream()
        .map(Router::keyspace)
        .filter(each -> each.holds(shard))
        .findFirst()
        .or(() -> internal.apply(shard));
  }

  public Router byDefault() {
    return inOrder().getFirst();
  }

  public Optional<Router> named(String keyspace) {
    return all().stream().filter(router -> router.keyspace().name().equals(keyspace)).findFirst();
  }

  /** The router of a keyspace whose name was checked before. */
  public Router home(String keyspace) {
    return named(keyspace)
        .orElseThrow(() -> new IllegalStateException("there is no keyspace " + keyspace));
  }

  /** The router of a shard or partition, by its number in the cluster; empty if there is none. */
  public Optional<Router> of(int shard) {
    return all().stream().filter(router -> router.keyspace().holds(shard)).findFirst();
  }

  /**
   * Caches a list that is derived from a source list, and recomputes it when the source is
   * replaced. Thread-safe.
   */
  private static final class DerivedList<S, T> implements Supplier<List<T>> {
    private record Derived<S, T>(List<S> source, List<T> result) {}

    private final Supplier<List<S>> source;
    private final Function<List<S>, List<T>> derivation;
    private volatile @Nullable Derived<S, T> last;

    DerivedList(Supplier<List<S>> source, Function<List<S>, List<T>> derivation) {
      this.source = source;
      this.derivation = derivation;
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // fast, and a needless derivation does no harm
    public List<T> get() {
      List<S> now = source.get();
      Derived<S, T> known = last;
      if (known == null || known.source() != now) {
        known = new Derived<>(now, derivation.apply(now));
        last = known;
      }
      return known.result();
    }
  }
}
