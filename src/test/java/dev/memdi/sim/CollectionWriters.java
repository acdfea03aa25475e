package dev.memdi.sim;

import dev.memdi.sim.engine.World;
import java.util.List;
import java.util.regex.Pattern;

/** Changes rows of all types in many ways. {@code SuccessorHasSameData} checks their copies. */
final class CollectionWriters extends LoopingClients {
  /** Each {@code ?} stands for a digit, and each {@code @} for one of three keys of a type. */
  private static final List<String> COMMANDS =
      """
      RPUSH list@ ? ? ? ?
      LTRIM list@ 2 -2
      LINSERT list@ BEFORE ? x
      RENAME list@ list@
      PEXPIRE list@ 1??
      ZADD zset@ ? a? ? b? ? c?
      ZREMRANGEBYSCORE zset@ 2 ?
      ZUNIONSTORE zset@ 2 zset@ zset@ AGGREGATE MAX
      HSET hash@ a ? b ? c? ?
      HPEXPIRE hash@ 1?? FIELDS 2 a c?
      HPEXPIRE hash@ 9??? FIELDS 2 a b
      HPERSIST hash@ FIELDS 1 a
      COPY hash@ hash@ REPLACE
      SADD set@ ? ? ?
      SMOVE set@ set@ ?
      RENAME set@ set@
      DEL set@
      XADD log@ MAXLEN 5 * a ?
      SETRANGE text@ 1? ?
      MOVE text@ 1
      """
          .lines()
          .toList();

  private static final Pattern PLACEHOLDER = Pattern.compile("[?@]");

  CollectionWriters(World world, Cluster cluster) {
    super(world, cluster);
  }

  @Override
  public void play() {
    loop(
        30,
        next -> {
          String command =
              PLACEHOLDER
                  .matcher(any(COMMANDS))
                  .replaceAll(found -> "" + random.nextInt(found.group().equals("@") ? 3 : 10));
          send(QueueClients.operation(command), _ -> next.run());
        });
  }

  @Override
  public void finish() {
    awaitLoops();
  }
}
