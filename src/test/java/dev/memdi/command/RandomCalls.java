package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.registry.DataCommands;
import java.util.List;
import java.util.Random;
import java.util.stream.Stream;

/**
 * Random calls of all types on a few keys. In a pattern, {@code #} is a small number, {@code $} a
 * name, and {@code %} a value that may be large. Some calls fail.
 */
public final class RandomCalls {
  private static final long EPOCH_MILLIS = 1_700_000_000_000L;
  public static final List<Key> KEYS =
      Stream.of("l", "m", "z", "x", "h", "s", "b", "p")
          .map(name -> Key.utf8("{t}" + name))
          .toList();

  private static final List<String> WRITES =
      """
      RPUSH {t}l % % % % % $
      LPUSH {t}l % % % $
      RPUSH {t}l % % % % % %
      LPOP {t}l
      RPOP {t}l #
      LTRIM {t}l # -1
      LTRIM {t}l 1 #
      LINSERT {t}l BEFORE $ %
      LREM {t}l 0 $
      LSET {t}l # %
      LMOVE {t}l {t}m LEFT RIGHT
      LMOVE {t}m {t}l RIGHT LEFT
      SORT {t}l ALPHA LIMIT 0 # STORE {t}m
      SUNIONSTORE {t}m {t}s {t}s
      HPEXPIRE {t}h #00000 FIELDS 2 $ $
      HPERSIST {t}h FIELDS 1 $
      SETBIT {t}b #0 1
      PFADD {t}p $ $
      ZADD {t}z # % # % # $ -#.5 $
      ZADD {t}z # % # $
      ZINCRBY {t}z # $
      ZPOPMIN {t}z
      ZPOPMAX {t}z #
      ZREMRANGEBYSCORE {t}z # #
      ZREMRANGEBYRANK {t}z 1 #
      XADD {t}x * $ % f %
      XADD {t}x * f % g %
      XADD {t}x MAXLEN # * f %
      XTRIM {t}x MAXLEN #
      XDEL {t}x 1700000000000-#
      XGROUP CREATE {t}x g 0 MKSTREAM
      XREADGROUP GROUP g $ COUNT # STREAMS {t}x >
      XACK {t}x g 1700000000000-# 1700000000000-#
      XAUTOCLAIM {t}x g $ 0 0 COUNT #
      XGROUP DELCONSUMER {t}x g $
      """
          .lines()
          .toList();

  private static final List<String> READS =
      """
      LRANGE {t}l 0 -1
      LRANGE {t}m # -2
      LINDEX {t}l #
      LINDEX {t}l -#
      LPOS {t}l $ RANK -1
      ZRANGE {t}z 0 -1 WITHSCORES
      ZRANGE {t}z # -inf BYSCORE REV LIMIT 1 #
      ZRANK {t}z $
      ZCOUNT {t}z # +inf
      ZRANDMEMBER {t}z -#
      XRANGE {t}x - +
      XREVRANGE {t}x + - COUNT #
      XPENDING {t}x g
      XINFO STREAM {t}x FULL
      """
          .lines()
          .toList();

  private RandomCalls() {}

  public static Key key(Random random) {
    return KEYS.get(random.nextInt(KEYS.size()));
  }

  /** Hashes and sets get their elements by edits. */
  public static Step write(Random random) {
    if (random.nextInt(12) == 0) {
      Bytes name = Bytes.utf8(fill("$", random));
      return random.nextInt(3) == 0
          ? put("{t}s", CollectionType.SET, Element.named(name))
          : put("{t}h", CollectionType.HASH, new Element(name, name));
    }
    return draw(WRITES, random);
  }

  public static Operation.Call read(Random random) {
    return new Operation.Call(draw(READS, random).call());
  }

  /** Many writes in one operation, which leave keys of all types. */
  public static Operation.Steps writes(long seed) {
    Random random = new Random(seed);
    return new Operation.Steps(List.of(), Stream.generate(() -> write(random)).limit(200).toList());
  }

  /** The call of a command whose arguments have no spaces. */
  public static Step.Call of(String line) {
    return of(Stream.of(line.split(" ")).map(Bytes::utf8).toList(), 1);
  }

  private static Step put(String key, CollectionType type, Element element) {
    return new Step.Alter(Key.utf8(key), type, new ElementEdit.Put(List.of(element), true));
  }

  private static Step.Call of(List<Bytes> arguments, long seed) {
    return DataCommands.of(arguments).step(arguments, 0, EPOCH_MILLIS, seed);
  }

  private static Step.Call draw(List<String> patterns, Random random) {
    String pattern = patterns.get(random.nextInt(patterns.size()));
    return of(
        Stream.of(pattern.split(" ")).map(argument -> Bytes.utf8(fill(argument, random))).toList(),
        random.nextLong());
  }

  private static String fill(String argument, Random random) {
    String name = "n" + random.nextInt(12);
    return switch (argument) {
      case "$" -> name;
      case "%" -> random.nextInt(3) == 0 ? name.repeat(3000) : name;
      default -> argument.replace("#", Integer.toString(1 + random.nextInt(12)));
    };
  }
}
