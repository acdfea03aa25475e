package dev.memdi.jcache;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.File;
import java.io.IOException;
import java.io.Serializable;
import java.math.BigDecimal;
import java.net.InetAddress;
import java.net.URI;
import java.sql.SQLException;
import java.sql.Timestamp;
import java.time.DayOfWeek;
import java.time.LocalDate;
import java.time.ZonedDateTime;
import java.time.chrono.JapaneseDate;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import javax.cache.CacheException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class JavaSerializerTest {
  private record Pair(Object one, Object other) implements Serializable {}

  private final JavaSerializer serializer = serializer(Pair.class);

  private static JavaSerializer serializer(Class<?> type) {
    return new JavaSerializer(JavaSerializerTest.class.getClassLoader(), "", type);
  }

  private byte[] key(Object key) throws IOException {
    return serializer.canonical(key, serializer.serialize(key));
  }

  @SuppressWarnings("StringOperationCanBeSimplified")
  private static String copy(String text) {
    return new String(text.toCharArray());
  }

  private static Set<Object> inOrder(Object... elements) {
    return new LinkedHashSet<>(Arrays.asList(elements));
  }

  static List<List<Object>> equalKeys() {
    Long number = 1000L;
    LocalDate day = LocalDate.of(2026, 1, 1);
    Pair inner = new Pair("a", BigDecimal.TEN);
    Map<String, Integer> roomy = new HashMap<>(1000);
    roomy.putAll(Map.of("a", 1, "b", 1));
    return List.of(
        List.of(new Pair("Rome", "Rome"), new Pair("Rome", copy("Rome"))),
        List.of(List.of(number, number), List.of(1000L, 1000L), Arrays.asList(1000L, number)),
        List.of(new Pair(day, day), new Pair(day, LocalDate.of(2026, 1, 1))),
        List.of(new Pair(inner, inner), new Pair(inner, new Pair(copy("a"), new BigDecimal("10")))),
        List.of(List.of("a"), new ArrayList<>(List.of("a")), Collections.singletonList("a")),
        List.of(Set.of("a", day, 1), inOrder(1, day, "a"), new HashSet<>(inOrder("a", 1, day))),
        List.of(new Pair(inOrder("a", null), "a"), new Pair(inOrder(null, copy("a")), "a")),
        List.of(Set.of(Set.of(1, 2), List.of(2)), inOrder(Arrays.asList(2), inOrder(2, 1))),
        List.of(Map.of("a", 1, "b", 1), roomy, Collections.unmodifiableMap(roomy)));
  }

  @ParameterizedTest
  @MethodSource("equalKeys")
  void equalKeysHaveEqualBytes(List<Object> keys) throws Exception {
    byte[] first = key(keys.getFirst());
    for (Object key : keys) {
      assertThat(key(key)).as("%s", key.getClass()).isEqualTo(first);
      assertThat(serializer.deserialize(first)).isEqualTo(key);
    }
  }

  @Test
  void keysWithoutEqualPartsKeepTheirPlainBytes() throws Exception {
    for (Object key :
        List.of(
            "tea",
            7L,
            2.5,
            DayOfWeek.MONDAY,
            UUID.randomUUID(),
            new BigDecimal("1.50"),
            new Pair("a", new Pair(ZonedDateTime.now(), null)),
            new Pair(1, 1L),
            new TreeSet<>(Set.of("a", "b")),
            new ArrayList<>(List.of("a", "b")))) {
      assertThat(key(key)).as("%s", key).isEqualTo(serializer.serialize(key));
    }
  }

  private record Tour(Set<Object> stops) implements Serializable {
    @Override
    public boolean equals(Object other) {
      return other instanceof Tour that && List.copyOf(stops).equals(List.copyOf(that.stops));
    }

    @Override
    public int hashCode() {
      return stops.hashCode();
    }
  }

  @Test
  void keysThatDifferOnlyInTheOrderOfASetStayApart() throws Exception {
    assertThat(key(new Tour(inOrder("a", "b")))).isNotEqualTo(key(new Tour(inOrder("b", "a"))));
  }

  private static final class Node implements Serializable {
    private static final long serialVersionUID = 1L;

    @SuppressWarnings({"serial", "unused"})
    private final Set<Node> neighbours = Set.of(this);
  }

  @Test
  void keyThatContainsItselfKeepsItsPlainBytes() throws Exception {
    Node node = new Node();
    assertThat(key(node)).isEqualTo(serializer.serialize(node));
  }

  @Test
  void usualValuesOfTheJdkAreAllowed() throws Exception {
    for (Object value :
        List.of(
            new Timestamp(1),
            new java.sql.Date(1),
            URI.create("https://example.com"),
            InetAddress.ofLiteral("192.0.2.1"),
            JapaneseDate.of(2026, 1, 1),
            TimeUnit.DAYS,
            new ConcurrentHashMap<>(Map.of("a", 1)),
            new CopyOnWriteArrayList<>(List.of(1)),
            new Serializable[] {"a", 1})) {
      assertThat(serializer.deserialize(serializer.serialize(value))).isEqualTo(value);
    }
  }

  private static final class Failure extends SQLException {
    private static final long serialVersionUID = 1L;
  }

  @Test
  void unknownSuperclassIsRefusedWhenItIsWritten() {
    assertThatThrownBy(() -> serializer.serialize(new Failure()))
        .isInstanceOf(CacheException.class)
        .hasMessageContaining("does not know java.sql.SQLException");
  }

  @Test
  void superclassesOfTheCachesTypesAreKnown() throws Exception {
    JavaSerializer ofFailures = serializer(Failure.class);

    assertThat(ofFailures.deserialize(ofFailures.serialize(new Failure())))
        .isInstanceOf(Failure.class);
  }

  private record StandIn() implements Serializable {
    private Object readResolve() {
      return new File("x");
    }
  }

  @Test
  void valueThatCouldNotBeReadIsRefusedEachTime() {
    for (int i = 0; i < 2; i++) {
      assertThatThrownBy(() -> serializer.serialize(new StandIn()))
          .hasMessageContainingAll("could not be read again", "does not know java.io.File");
    }
  }
}
