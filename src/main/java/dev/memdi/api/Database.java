package dev.memdi.api;

/**
 * The numbered databases of Redis within one keyspace. Keys of database 0 are stored as they are.
 * The others have a reserved prefix.
 */
public final class Database {
  public static final int COUNT = 16;

  private static final int NUMBER_AT = 5;

  private Database() {}

  /** The stored key for a name in a database. */
  public static Key key(int database, Bytes name) {
    return new Key(database == 0 ? name : prefix(database).concat(name));
  }

  /** The database that a stored key belongs to. */
  public static int of(Key key) {
    Bytes bytes = key.bytes();
    int number = bytes.length() > NUMBER_AT ? bytes.at(NUMBER_AT) : 0;
    return number > 0 && number < COUNT && bytes.startsWith(prefix(number)) ? number : 0;
  }

  private static Bytes prefix(int database) {
    return Bytes.wrap(
        new byte[] {(byte) 0xFF, (byte) 0xFF, 'd', 'b', (byte) 0xFF, (byte) database});
  }
}
