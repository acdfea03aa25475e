package dev.memdi.api;

import java.util.Optional;

/** The kind of change that a key went through. Nodes exchange the codes, so they never change. */
public enum Cause {
  SET(1, "set", '$'),
  /** The key got a TTL, or another one. */
  EXPIRE(2, "expire", 'g'),
  /** The TTL was removed. */
  PERSIST(3, "persist", 'g'),
  DELETE(4, "del", 'g'),
  /** The TTL ended, and the key was removed. */
  EXPIRED(5, "expired", 'x'),
  INCREMENT(6, "incrby", '$'),
  ADD_DECIMAL(7, "incrbyfloat", '$'),
  APPEND(8, "append", '$'),
  /** Part of the value was overwritten. */
  OVERWRITE(9, "setrange", '$'),
  RENAME_FROM(10, "rename_from", 'g'),
  RENAME_TO(11, "rename_to", 'g'),
  COPY_TO(12, "copy_to", 'g'),
  HSET(13, "hset", 'h'),
  HINCRBY(14, "hincrby", 'h'),
  HINCRBYFLOAT(15, "hincrbyfloat", 'h'),
  HDEL(16, "hdel", 'h'),
  SADD(17, "sadd", 's'),
  SREM(18, "srem", 's'),
  SPOP(19, "spop", 's'),
  MOVE_FROM(20, "move_from", 'g'),
  MOVE_TO(21, "move_to", 'g'),
  SETBIT(22, "setbit", '$'),
  PFADD(23, "pfadd", '$'),
  HEXPIRE(24, "hexpire", 'h'),
  HPERSIST(25, "hpersist", 'h'),
  HEXPIRED(26, "hexpired", 'h'),
  SINTERSTORE(27, "sinterstore", 's'),
  SUNIONSTORE(28, "sunionstore", 's'),
  SDIFFSTORE(29, "sdiffstore", 's'),
  LPUSH(30, "lpush", 'l'),
  RPUSH(31, "rpush", 'l'),
  LPOP(32, "lpop", 'l'),
  RPOP(33, "rpop", 'l'),
  LINSERT(34, "linsert", 'l'),
  LSET(35, "lset", 'l'),
  LREM(36, "lrem", 'l'),
  LTRIM(37, "ltrim", 'l'),
  SORTSTORE(38, "sortstore", 'l'),
  ZADD(39, "zadd", 'z'),
  ZINCR(40, "zincr", 'z'),
  ZREM(41, "zrem", 'z'),
  ZREMRANGEBYSCORE(42, "zremrangebyscore", 'z'),
  ZREMRANGEBYRANK(43, "zremrangebyrank", 'z'),
  ZREMRANGEBYLEX(44, "zremrangebylex", 'z'),
  ZPOPMIN(45, "zpopmin", 'z'),
  ZPOPMAX(46, "zpopmax", 'z'),
  ZRANGESTORE(47, "zrangestore", 'z'),
  ZINTERSTORE(48, "zinterstore", 'z'),
  ZUNIONSTORE(49, "zunionstore", 'z'),
  ZDIFFSTORE(50, "zdiffstore", 'z'),
  GEORADIUSSTORE(51, "georadiusstore", 'z'),
  GEOSEARCHSTORE(52, "geosearchstore", 'z'),
  XADD(53, "xadd", 't'),
  XTRIM(54, "xtrim", 't'),
  XDEL(55, "xdel", 't'),
  XSETID(56, "xsetid", 't'),
  XGROUP_CREATE(57, "xgroup-create", 't'),
  XGROUP_SETID(58, "xgroup-setid", 't'),
  XGROUP_DESTROY(59, "xgroup-destroy", 't'),
  XGROUP_CREATECONSUMER(60, "xgroup-createconsumer", 't'),
  XGROUP_DELCONSUMER(61, "xgroup-delconsumer", 't'),
  /** A consumer group has read, claimed or acknowledged entries. Redis has no event for that. */
  XGROUP_PROGRESS(62, "", 't'),
  /** {@code RESTORE} has set the key, or elements of a backup were written. */
  RESTORE(63, "restore", 'g'),
  /** The keyspace's {@link EvictionPolicy} removed the key. */
  EVICTED(64, "evicted", 'e'),
  /** The next cause has created the key. Only keyspace notifications have it, and no watch. */
  NEW(65, "new", 'n'),
  JSON_SET(66, "json.set", 'd'),
  JSON_MSET(67, "json.mset", 'd'),
  JSON_MERGE(68, "json.merge", 'd'),
  JSON_DEL(69, "json.del", 'd'),
  JSON_CLEAR(70, "json.clear", 'd'),
  JSON_TOGGLE(71, "json.toggle", 'd'),
  JSON_NUMINCRBY(72, "json.numincrby", 'd'),
  JSON_NUMMULTBY(73, "json.nummultby", 'd'),
  JSON_STRAPPEND(74, "json.strappend", 'd'),
  JSON_ARRAPPEND(75, "json.arrappend", 'd'),
  JSON_ARRINSERT(76, "json.arrinsert", 'd'),
  JSON_ARRPOP(77, "json.arrpop", 'd'),
  JSON_ARRTRIM(78, "json.arrtrim", 'd'),
  BF_RESERVE(79, "bf.reserve", 'd'),
  BF_ADD(80, "bf.add", 'd');

  private static final Cause[] ALL = values();

  private final int code;
  private final String event;
  private final char eventClass;

  Cause(int code, String event, char eventClass) {
    this.code = code;
    this.event = event;
    this.eventClass = eventClass;
  }

  /** Whether only collections can go through it. */
  public boolean isOfCollection() {
    return "hslztd".indexOf(eventClass) >= 0;
  }

  /** Whether the key does not exist afterwards. */
  public boolean removes() {
    return this == DELETE
        || this == EXPIRED
        || this == EVICTED
        || this == RENAME_FROM
        || this == MOVE_FROM;
  }

  /** Whether a collection may have taken the place of a value. */
  boolean replaces() {
    return this == RENAME_TO
        || this == COPY_TO
        || this == RESTORE
        || (isOfCollection() && event.endsWith("store"));
  }

  public int code() {
    return code;
  }

  /** The name of Redis' keyspace notification; empty if there is none. */
  public String event() {
    return event;
  }

  /** The letter in {@code notify-keyspace-events} that turns the notification on. */
  public char eventClass() {
    return eventClass;
  }

  /** The cause with that code; empty if there is none. */
  public static Optional<Cause> of(int code) {
    return code >= 1 && code <= ALL.length ? Optional.of(ALL[code - 1]) : Optional.empty();
  }
}
