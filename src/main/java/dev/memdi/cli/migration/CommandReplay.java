package dev.memdi.cli.migration;

import static dev.memdi.rdb.PieceCommands.arguments;

import dev.memdi.api.Bytes;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Step;
import dev.memdi.command.CommandContext;
import dev.memdi.command.CommandException;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.ScriptCommand;
import dev.memdi.rdb.ActiveTimes;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.PieceCommands;
import dev.memdi.rdb.RdbException;
import dev.memdi.rdb.RdbKey;
import dev.memdi.rdb.RdbListener;
import dev.memdi.rdb.RdbReader;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Turns the keys of an RDB file, and the commands that Redis logs or replicates, into steps. Redis
 * passes on only commands that had an effect, so their conditions held.
 */
final class CommandReplay implements RdbListener {
  private static final Set<String> IGNORED =
      Set.of("PING", "REPLCONF", "PUBLISH", "SPUBLISH", "EXEC");
  private static final Set<String> WITHOUT_DATABASE =
      Set.of("FLUSHALL", "SWAPDB", "FUNCTION", "SCRIPT");

  /** Redis also replicates these without a writer, for expiry and eviction. */
  private static final Set<String> DELETIONS = Set.of("DEL", "UNLINK", "HDEL");

  /** These change only the caches of Redis. */
  private static final Set<String> CACHING = Set.of("PFCOUNT", "SCRIPT");

  /** The writes of modules other than JSON, of vector sets and of arrays. */
  private static final Pattern OF_OTHER_TYPES =
      Pattern.compile("(?!JSON\\.)\\w+\\.[\\w.]+|V(ADD|REM|SETATTR)|AR[A-Z]+");

  private static final int SKIPPED_BITS = 1 << 27;

  private final BitSet skipped = new BitSet(); // by the hashes of keys, so its size is bounded
  private final ImportTarget target;
  private final ActiveTimes activeTimes = new ActiveTimes();
  private final KeyScope scope;
  private final IndexReplay indexes;
  private @Nullable List<List<Bytes>> transaction;
  private int selected;
  private boolean holds;
  private boolean hasHeld;
  private boolean hasDatabases;
  private boolean hasSlots; // a cluster of Valkey 9 has databases too
  private long keys;
  private long writes;
  private long clientWrites;
  private long deletions; // since the last call of explainDeletions

  // the key that is being read
  private RdbKey key = new RdbKey(0, Bytes.EMPTY, "", RdbKey.NEVER);
  private boolean isNew;
  private boolean needsTtl;

  /**
   * @param holds whether commands may follow, so that keys need the {@link ExpiryHold}
   */
  CommandReplay(ImportTarget target, KeyScope scope, boolean holds) {
    this.scope = scope;
    this.target = target;
    this.indexes = new IndexReplay(target, scope);
    this.holds = holds;
  }

  long keys() {
    return keys;
  }

  /** Whether the data proves that its server was no node of a cluster. */
  boolean isOfSingleServer() {
    return hasDatabases && !hasSlots;
  }

  /** The number of commands that changed data. */
  long writes() {
    return writes;
  }

  /** How many of {@link #writes} prove that a client writes. */
  long clientWrites() {
    return clientWrites;
  }

  /** Takes that many of the deletions since the last call for Redis' own, and others for writes. */
  void explainDeletions(long own) {
    clientWrites += Math.max(0, deletions - own);
    deletions = 0;
  }

  /** Forgets the commands after a {@code MULTI} without {@code EXEC}; returns if there is one. */
  boolean dropTransaction() {
    boolean isOpen = transaction != null;
    transaction = null;
    return isOpen;
  }

  /** Gives later keys their real deadlines. Returns whether an earlier one is held. */
  boolean endHold() {
    holds = false;
    return hasHeld;
  }

  @Override
  public boolean wants(long database) {
    return scope.has(database);
  }

  @Override
  public void aux(Bytes name, Bytes value) {
    switch (name.utf8()) {
      case "lua" -> add(0, arguments("SCRIPT", "LOAD", value));
      case ActiveTimes.FIELD -> activeTimes.add(value);
      case "slot-info" -> hasSlots = true;
      case "repl-stream-db" -> selected = (int) number(value);
      default -> {}
    }
  }

  @Override
  public void moduleAux(String module) {
    target.skipModuleData(module);
  }

  @Override
  public void library(Bytes code) {
    add(0, arguments("FUNCTION", "LOAD", "REPLACE", code));
  }

  @Override
  public void key(RdbKey next) {
    if (!scope.has(stored(next.database(), next.name()))) { // it could replace the owner's value
      throw new ImportException(
          "%s is on a primary that does not own its slot: run redis-cli --cluster fix"
              .formatted(ImportProblems.key(next.database(), next.name())));
    }
    keys++;
    hasDatabases |= next.database() != 0;
    key = next;
    isNew = true;
    needsTtl = key.expiresAt() != RdbKey.NEVER;
  }

  @Override
  public void piece(Piece piece) {
    if (writes == 0) {
      target.count(key, piece, isNew);
    }
    if (piece instanceof Piece.Text(Bytes value, boolean isFirst, boolean isLast)
        && isFirst
        && isLast) {
      set(
          key.database(),
          key.name(),
          value,
          needsTtl ? List.of("PXAT", deadline(key.expiresAt())) : List.of());
      needsTtl = false;
      return;
    }
    if (isNew) {
      delete(key.database(), key.name());
      isNew = false;
    }
    for (List<Bytes> arguments : PieceCommands.of(key.name(), activeTimes.applyTo(piece))) {
      if (upper(arguments.getFirst()).equals("HPEXPIREAT")) {
        expireFields(key.database(), arguments, "PXAT");
      } else {
        add(key.database(), arguments);
      }
    }
  }

  @Override
  public void endOfKey() {
    activeTimes.clear();
    if (needsTtl) {
      add(key.database(), arguments("PEXPIREAT", key.name(), deadline(key.expiresAt())));
    }
  }

  @Override
  public void unsupported(RdbKey other, RdbException why) {
    target.skip(UnsupportedKeys.describe(other));
    skipped.set(bit(other.database(), other.name()));
    if (writes > 0) { // RESTORE may have replaced a key
      delete(other.database(), other.name());
    }
  }

  /** Also skips {@code BF.ADD}: a filter with only the later items would have false negatives. */
  private void skip(List<Bytes> in) {
    int bit = bit(selected, in.get(Math.min(1, in.size() - 1)));
    if (!skipped.get(bit)) {
      skipped.set(bit);
      target.skip("the command %s in database %d".formatted(beginning(in), selected));
    }
  }

  /** If the source was skipped, the destination only loses its old value. */
  private void transfer(List<Bytes> in, long database, Bytes destination) {
    if (skipped.get(bit(selected, in.get(1)))
        && !target.finds(step(selected, arguments("EXISTS", in.get(1))))) {
      skipped.set(bit(database, destination));
      delete(database, destination);
    } else {
      add(selected, in);
    }
  }

  private static int bit(long database, Bytes name) {
    CRC32C hash = new CRC32C();
    hash.update((int) database);
    hash.update(name.array());
    return (int) (hash.getValue() % SKIPPED_BITS);
  }

  void command(List<Bytes> arguments) throws IOException {
    String name = upper(arguments.getFirst());
    List<List<Bytes>> queued = transaction;
    if (name.equals("MULTI")) {
      transaction = new ArrayList<>();
    } else if (queued != null && name.equals("EXEC")) {
      transaction = null;
      for (List<Bytes> each : queued) {
        command(each);
      }
    } else if (queued != null) {
      queued.add(arguments);
    } else if (!IGNORED.contains(name)) {
      try {
        run(name, arguments);
      } catch (IndexOutOfBoundsException e) {
        throw new ImportException("the command %s lacks arguments".formatted(arguments));
      }
    }
  }

  private void run(String name, List<Bytes> in) throws IOException {
    if (name.equals("SELECT")) {
      selected = Math.clamp(number(in.get(1)), -1, Integer.MAX_VALUE);
      return;
    }
    boolean isInside = scope.has(selected) || WITHOUT_DATABASE.contains(name);
    long destination = destination(name, in);
    boolean crosses = scope.has(destination) != scope.has(selected);
    if (crosses && !isInside) {
      throw cannotReplay(
          in, "its key comes from database %d, which is left out".formatted(selected));
    } else if (!isInside || (crosses && name.equals("COPY"))) {
      return;
    }
    writes++;
    hasDatabases |= selected != 0;
    if (DELETIONS.contains(name)) {
      deletions++;
    } else if (!CACHING.contains(name)) {
      clientWrites++;
    }
    switch (name) {
      case "FLUSHALL" -> target.clear(scope);
      case "FLUSHDB" -> target.clear(scope.in(selected));
      case "RENAME", "RENAMENX", "COPY" -> transfer(in, destination, in.get(2));
      case "MOVE" -> {
        if (crosses) {
          delete(selected, in.get(1));
        } else {
          transfer(in, destination, in.get(1));
        }
      }
      case "FUNCTION" -> changeFunctions(in);
      case "DEL", "UNLINK" -> in.stream().skip(1).forEach(it -> delete(selected, it));
      case "SET" -> set(selected, in.get(1), in.get(2), ttlOption(in.subList(3, in.size())));
      case "SETEX", "PSETEX" ->
          set(selected, in.get(1), in.get(3), List.of("PXAT", deadline(unit(name), in.get(2))));
      case "MSET", "MSETNX" -> setAll(in.subList(1, in.size()), List.of());
      case "MSETEX" -> {
        int end = 2 + 2 * (int) number(in.get(1));
        setAll(in.subList(2, Math.max(2, end)), ttlOption(in.subList(end, in.size())));
      }
      case "EXPIRE", "PEXPIRE", "EXPIREAT", "PEXPIREAT" ->
          add(selected, arguments("PEXPIREAT", in.get(1), deadline(unit(name), in.get(2))));
      case "HEXPIRE", "HPEXPIRE", "HEXPIREAT", "HPEXPIREAT" ->
          expireFields(selected, optionsFirst(in, "FIELDS", 3, 1), unit(name.substring(1)));
      case "HSETEX" -> setFields(optionsFirst(in, "FIELDS", 2, 2));
      case "RESTORE", "RESTORE-ASKING" -> {
        boolean isAbsolute = indexOf("ABSTTL", in, 4) < in.size();
        long ttl = number(in.get(2));
        long at = ttl == 0 ? RdbKey.NEVER : ttl + (isAbsolute ? 0 : System.currentTimeMillis());
        long before = keys;
        RdbReader.readDump(in.get(3), selected, in.get(1), at, this);
        keys = before; // it counts as a command
      }
      case "XADD", "XTRIM" -> changeStream(in);
      case "XNACK" ->
          add(selected, arguments("XRESTORE", in.get(1), "NACK", in.subList(2, in.size())));
      case "XCFGSET", "XIDMPRECORD" -> {} // memdi does not keep the state of XADD … IDMP
      default -> {
        if (!OF_OTHER_TYPES.matcher(name).matches()) {
          add(selected, in);
        } else if (selected != 0 || !indexes.replay(name, in)) {
          skip(in);
        }
      }
    }
  }

  /** The database that a command writes to. */
  private long destination(String name, List<Bytes> in) {
    int at = name.equals("MOVE") ? 2 : name.equals("COPY") ? indexOf("DB", in, 3) + 1 : in.size();
    return at < in.size() ? number(in.get(at)) : selected;
  }

  /** Each primary of a cluster gets the same commands, and a second {@code DELETE} would fail. */
  private void changeFunctions(List<Bytes> in) {
    if (upper(in.get(1)).equals("LOAD")) {
      library(in.getLast());
    } else if (scope.slots().map(it -> it.get(0)).orElse(true)) {
      add(0, in);
    }
  }

  /** Redis 8 also takes options behind a counted list, whose items have {@code width} arguments. */
  private static List<Bytes> optionsFirst(List<Bytes> in, String list, int from, int width) {
    int start = indexOf(list, in, from);
    int end = start + 2 + width * Math.clamp(number(in.get(start + 1)), 0, in.size());
    var _ = in.get(end - 1); // throws if items are missing
    return arguments(in.subList(0, start), in.subList(end, in.size()), in.subList(start, end));
  }

  private void setAll(List<Bytes> pairs, List<?> ttl) {
    for (int at = 0; at < pairs.size(); at += 2) {
      set(selected, pairs.get(at), pairs.get(at + 1), ttl);
    }
  }

  private void set(long database, Bytes name, Bytes value, List<?> ttl) {
    if (ttl.isEmpty()) {
      target.add(new Step.Make(Operation.Set.of(stored(database, name), value)));
    } else {
      add(database, arguments("SET", name, value, ttl));
    }
  }

  private void delete(long database, Bytes name) {
    target.add(new Step.Make(Operation.Delete.of(stored(database, name))));
  }

  private void expireFields(long database, List<Bytes> in, String unit) {
    long at = Math.min(deadline(unit, in.get(2)), Piece.Field.LATEST);
    add(database, arguments("HPEXPIREAT", in.get(1), at, in.subList(3, in.size())));
  }

  /** {@code HSETEX} of Redis 8 and Valkey 9, without its conditions and with a held deadline. */
  private void setFields(List<Bytes> in) {
    int at = indexOf("FIELDS", in, 2);
    List<?> ttl = ttlOption(in.subList(2, at));
    if (ttl.size() == 2) {
      ttl = List.of("PXAT", Math.min((Long) ttl.get(1), Piece.Field.LATEST));
    }
    add(selected, arguments("HSETEX", in.get(1), ttl, in.subList(at, in.size())));
  }

  /** Leaves out the options that change nothing in a replay. */
  private void changeStream(List<Bytes> in) {
    List<Bytes> rest = new ArrayList<>(in);
    int at = 2;
    for (boolean isOption = true; isOption && at < rest.size(); ) {
      switch (upper(rest.get(at))) {
        case "KEEPREF" -> rest.remove(at);
        case "NOMKSTREAM", "DELREF", "ACKED" -> at++;
        // Redis has made the trimming exact, and has found that the entry is no duplicate.
        case "LIMIT", "IDMPAUTO" -> rest.subList(at, at + 2).clear();
        case "IDMP" -> rest.subList(at, at + 3).clear();
        case "MAXLEN", "MINID" -> at += "=~".contains(upper(rest.get(at + 1))) ? 3 : 2;
        default -> isOption = false;
      }
    }
    add(selected, rest);
  }

  /** Finds {@code KEEPTTL} or a TTL among options. Returns the latter as {@code PXAT}. */
  private List<?> ttlOption(List<Bytes> options) {
    for (int at = 0; at < options.size(); at++) {
      switch (upper(options.get(at))) {
        case "EX", "PX", "EXAT", "PXAT" -> {
          return List.of("PXAT", deadline(upper(options.get(at)), options.get(at + 1)));
        }
        case "KEEPTTL" -> {
          return List.of("KEEPTTL");
        }
        case "IFEQ", "IFNE", "IFDEQ", "IFDNE" -> at++;
        default -> {}
      }
    }
    return List.of();
  }

  /** The option of {@code SET} that counts time like this command. */
  private static String unit(String command) {
    return (command.startsWith("P") ? "PX" : "EX") + (command.endsWith("AT") ? "AT" : "");
  }

  private long deadline(String unit, Bytes argument) {
    long max = Long.MAX_VALUE / 2000;
    long millis =
        unit.startsWith("P") ? number(argument) : 1000 * Math.clamp(number(argument), -max, max);
    return deadline(unit.endsWith("AT") ? millis : System.currentTimeMillis() + millis);
  }

  private long deadline(long millis) {
    hasHeld |= holds;
    return holds ? ExpiryHold.held(millis) : Math.max(1, millis);
  }

  private void add(long database, List<Bytes> arguments) {
    try {
      var _ = stored(database, arguments.get(Math.min(1, arguments.size() - 1)));
      Step step = step((int) database, arguments);
      if (!(step instanceof Step.Call(_, boolean changes)) || changes) {
        target.add(step);
      }
    } catch (CommandException e) {
      throw cannotReplay(arguments, String.valueOf(e.getMessage()));
    }
  }

  private static ImportException cannotReplay(List<Bytes> arguments, String why) {
    return new ImportException(
        "cannot replay the command %s: %s. Import a snapshot from after it (BGSAVE or BGREWRITEAOF)"
            .formatted(beginning(arguments), why));
  }

  private static String beginning(List<Bytes> arguments) {
    return arguments.stream().limit(2).map(Bytes::toString).collect(Collectors.joining(" "));
  }

  private static Key stored(long database, Bytes name) {
    if (database < 0 || database >= Database.COUNT) {
      throw new ImportException(
          "key '%s' is in database %d, but memdi has only 0 to 15: MOVE it"
              .formatted(name, database));
    }
    Key key = Database.key((int) database, name);
    if (Database.of(key) != database) {
      throw new ImportException(
          "key '%s' starts with bytes that memdi reserves: rename it".formatted(name));
    }
    return key;
  }

  /** The node sets the time, the seed and the feature level. */
  static Step step(int database, List<Bytes> arguments) {
    return ScriptCommand.of(arguments)
        .<Step>map(script -> script.step(arguments, new CommandContext.InShard(database, 0, 0)))
        .orElseGet(() -> DataCommands.step(arguments, database, 0, 0));
  }

  /** Returns the number of arguments if the option is not among them. */
  private static int indexOf(String option, List<Bytes> arguments, int from) {
    return IntStream.range(from, arguments.size())
        .filter(at -> upper(arguments.get(at)).equals(option))
        .findFirst()
        .orElse(arguments.size());
  }

  static String upper(Bytes argument) {
    return argument.utf8().toUpperCase(Locale.ROOT);
  }

  static long number(Bytes argument) {
    try {
      return Long.parseLong(argument.utf8());
    } catch (NumberFormatException e) {
      throw new ImportException("a command has '%s' in place of a number".formatted(argument));
    }
  }
}
