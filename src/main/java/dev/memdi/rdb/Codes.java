package dev.memdi.rdb;

/** The numbers of the RDB format. A byte in front of each record is a type or an opcode. */
final class Codes {
  static final int STRING = 0;
  static final int LIST = 1;
  static final int SET = 2;
  static final int ZSET_TEXT_SCORES = 3;
  static final int HASH = 4;
  static final int ZSET = 5;
  static final int MODULE = 7;
  static final int HASH_ZIPMAP = 9;
  static final int LIST_ZIPLIST = 10;
  static final int SET_INTSET = 11;
  static final int ZSET_ZIPLIST = 12;
  static final int HASH_ZIPLIST = 13;
  static final int LIST_OF_ZIPLISTS = 14;
  static final int STREAM = 15;
  static final int HASH_LISTPACK = 16;
  static final int ZSET_LISTPACK = 17;
  static final int LIST_OF_LISTPACKS = 18;
  static final int STREAM_COUNTERS = 19;
  static final int SET_LISTPACK = 20;
  static final int STREAM_ACTIVE_TIMES = 21;

  // From here on, Redis and Valkey use the numbers for different things.
  static final int VALKEY_HASH_TTLS = 22;
  static final int HASH_TTLS = 24;
  static final int HASH_LISTPACK_TTLS = 25;
  static final int STREAM_PRODUCERS = 26;
  static final int STREAM_NACKS = 27;
  static final int ARRAY = 28;

  static final int KEY_METADATA_OR_SLOT_IMPORT = 243;
  static final int SLOT_SIZES = 244;
  static final int LIBRARY = 245;
  static final int MODULE_AUX = 247;
  static final int IDLE_TIME = 248;
  static final int FREQUENCY = 249;
  static final int AUX = 250;
  static final int DATABASE_SIZES = 251;
  static final int EXPIRY_MILLIS = 252;
  static final int EXPIRY_SECONDS = 253;
  static final int DATABASE = 254;
  static final int END = 255;

  // Versions of the format.
  static final int REDIS_6 = 9;
  static final int REDIS_7_0 = 10;
  static final int REDIS_7_4 = 12;
  static final int VALKEY_9 = 80;

  // The first byte of a length that has more than 14 bits.
  static final int LENGTH_32 = 0x80;
  static final int LENGTH_64 = 0x81;

  // Flags of an entry of a stream.
  static final int ENTRY_DELETED = 1;
  static final int ENTRY_HAS_NODE_FIELDS = 2;

  private Codes() {}
}
