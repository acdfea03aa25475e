package dev.memdi.lua;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.LongUnaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One run of a script: its globals, its calls, and what it has used of its limits. Not thread-safe.
 */
public final class LuaState {
  static final int BYTES_PER_STEP = 32;

  /** For the host, the parser, and the builtin that runs last. */
  private static final int RESERVED_STACK_BYTES = 512 << 10;

  /** A level of the syntax tree takes about half of this. That varies with the JVM's compilers. */
  private static final int STACK_BYTES_PER_LEVEL = 600;

  /** The steps between two calls of the {@link #watch}er. They take about 10 ms. */
  public static final long STEPS_PER_LAP = 1_000_000;

  private static final long GARBAGE_PER_REVIEW = 3 << 20;

  private static final int LEVELS_OF_BUILTIN = 12;

  /** A level of nested data can take over 1 KB, when the JVM has inlined a codec's calls. */
  private static final int LEVELS_OF_NESTED_DATA = 10;

  /** The JVM is slow at throwing, and takes its time for each frame on the way. */
  private static final int STEPS_PER_LEVEL_THROWN = 100;

  static final LuaTable UNKNOWN_GLOBALS =
      new LuaLibrary().function("__index", LuaState::unknownGlobal).build();

  final LuaTable stringMetatable;
  LuaTable globals;
  @Nullable Activation running;

  /**
   * Values that only Java variables have, while more Lua code runs. {@link LiveBytes} needs them.
   */
  @Nullable Object[] held = new Object[16];

  private final LuaLimits limits;
  private final Map<Class<?>, Object> locals = new HashMap<>();
  private int heldCount;
  private int levelsLeft;
  private long stepsLeft; // of this lap
  private long laterSteps;
  private Runnable watcher = () -> {};
  private long bytes;
  private long paidFor; // at most the limit
  private long reviewAt = Long.MAX_VALUE; // the bytes at which the payer learns of the garbage
  private LongUnaryOperator payer = _ -> Long.MAX_VALUE;
  private LongUnaryOperator sizeOfText = LongUnaryOperator.identity();
  private long retained;
  private int counts;
  private boolean needsRecount;
  private int lastId;
  private long random = 0x1234ABCD330EL;
  private @Nullable Object host;
  private @Nullable Throwable thrown;
  private @Nullable LuaFrame thrownIn;

  /** Both tables come from {@link LuaLibrary}. */
  public LuaState(LuaTable globals, LuaTable stringMetatable, LuaLimits limits) {
    this.limits = limits;
    this.stringMetatable = stringMetatable;
    this.stepsLeft = Math.min(STEPS_PER_LAP, limits.steps());
    this.laterSteps = limits.steps() - stepsLeft;
    this.levelsLeft = (limits.stackBytes() - RESERVED_STACK_BYTES) / STACK_BYTES_PER_LEVEL;
    this.globals = globals;
    setGlobals(globals);
  }

  /** Replaces all globals, also for the functions that exist. */
  public void setGlobals(LuaTable shared) {
    globals = shared.copyFor(this, UNKNOWN_GLOBALS);
    if (globals.get("_G") != null) {
      setGlobal("_G", globals);
    }
  }

  /** Sets a global of this run, which the script itself can't do. */
  public void setGlobal(String name, @Nullable Object value) {
    globals.put(name, value);
  }

  public @Nullable Object host() {
    return host;
  }

  /** Keeps what the host's builtins need to know about this run. */
  public void setHost(@Nullable Object context) {
    host = context;
  }

  /** The one object of a class that a shared library keeps for this run, such as its settings. */
  public <T> T local(Class<T> type, Supplier<T> first) {
    return type.cast(locals.computeIfAbsent(type, _ -> first.get()));
  }

  /** Calls a value, and returns its result. After an exception the state can still be used. */
  public @Nullable Object call(@Nullable Object function, @Nullable Object... args) {
    Activation caller = running;
    int levels = levelsLeft;
    int holds = heldCount;
    try {
      hold(args);
      Object result = invoke(function, args, null);
      release();
      return result;
    } catch (RuntimeException e) {
      unwind(e, caller, levels, holds);
      throw e;
    }
  }

  @SuppressWarnings("ReferenceEquality") // the same exception passes several calls
  private void unwind(RuntimeException e, @Nullable Activation caller, int levels, int holds) {
    if (e != thrown) {
      thrown = e;
      thrownIn = innermostFrame();
    }
    stepsLeft -= (long) STEPS_PER_LEVEL_THROWN * (levels - levelsLeft + 1);
    running = caller;
    levelsLeft = levels;
    Arrays.fill(held, holds, heldCount, null);
    heldCount = holds;
  }

  @Nullable Object invoke(
      @Nullable Object function, @Nullable Object[] args, @Nullable VariableName name) {
    if (function instanceof LuaClosure closure) {
      return closure.run(this, args);
    }
    if (function instanceof LuaBuiltin builtin) {
      LuaArgs call = new LuaArgs(this, args, name);
      enter(call, LEVELS_OF_BUILTIN);
      step(4);
      Object result = builtin.body.call(this, call);
      leave(call, LEVELS_OF_BUILTIN);
      return result;
    }
    if (!(metamethod(function, "__call") instanceof LuaFunction handler)) {
      throw LuaOperators.typeError(this, "call", function, name);
    }
    allocateValues(args.length + 1);
    @Nullable Object[] withSelf = new Object[args.length + 1];
    withSelf[0] = function;
    System.arraycopy(args, 0, withSelf, 1, args.length);
    return invoke(handler, withSelf, name);
  }

  /** Ends the script if the stack has no space for a builtin to recurse into data that deep. */
  public void checkNesting(int depth) {
    if (depth > levelsLeft / LEVELS_OF_NESTED_DATA) {
      throw new LuaLimitException(
          LuaLimitException.Kind.DEPTH, "the script's data is nested too deeply for its stack");
    }
  }

  void enter(Activation call, int levels) {
    if (levels > levelsLeft) {
      throw new LuaLimitException(
          LuaLimitException.Kind.DEPTH, "stack overflow: the script's calls are nested too deeply");
    }
    levelsLeft -= levels;
    running = call;
  }

  void leave(Activation call, int levels) {
    levelsLeft += levels;
    running = call.caller;
  }

  /** Keeps a value that only a Java variable has in the count of memory. */
  public void hold(@Nullable Object value) {
    if (heldCount == held.length) {
      held = Arrays.copyOf(held, 2 * heldCount);
    }
    held[heldCount++] = value;
  }

  void release() {
    held[--heldCount] = null;
  }

  /** Charges for work. */
  public void step(long steps) {
    stepsLeft -= steps;
    if (stepsLeft < 0) {
      nextLap();
    }
  }

  /** Names a task that runs after each lap of steps. It may end the run by an exception. */
  public void watch(Runnable eachLap) {
    watcher = eachLap;
  }

  private void nextLap() {
    long left = laterSteps + stepsLeft;
    if (left < 0) {
      throw new LuaLimitException(
          LuaLimitException.Kind.STEPS,
          "the script needs more than " + limits.steps() + " steps: do less in one call");
    }
    stepsLeft = Math.min(STEPS_PER_LAP, left);
    laterSteps = left - stepsLeft;
    watcher.run();
  }

  public long stepsUsed() {
    return limits.steps() - Math.max(0, laterSteps + stepsLeft);
  }

  /** Charges for memory, and for the work to fill it. Call it before the allocation. */
  public void allocate(long size) {
    if (size > paidFor - bytes && (size > limits.bytes() - bytes || !payFor(bytes + size))) {
      forgetGarbage(size);
    }
    bytes += size;
    if (running instanceof LuaArgs builtin) {
      builtin.allocated += size;
    }
    step(1 + size / BYTES_PER_STEP);
  }

  /** A count within a statement misses the values on their way, so this one corrects it. */
  void betweenStatements() {
    if (needsRecount) {
      needsRecount = false;
      forgetGarbage(0);
    } else if (bytes > reviewAt) {
      // A review must not end a run: it costs no steps, and a count may overrate short strings.
      bytes = Math.min(bytes, retained + LiveBytes.count(this, ++counts, _ -> {}));
      reviewAt = 2 * bytes + GARBAGE_PER_REVIEW;
      paidFor = Math.min(limits.bytes(), payer.applyAsLong(bytes));
    }
  }

  private void forgetGarbage(long wanted) {
    if (wanted <= limits.bytes() && !needsRecount) {
      bytes = retained + LiveBytes.count(this, ++counts, this::step);
      needsRecount = wanted > 0;
    }
    // without this reserve, a run at its limit would count again for each allocation
    if (wanted > limits.bytes() - bytes - (wanted > 0 ? limits.bytes() / 32 : 0)) {
      throw new LuaLimitException(
          LuaLimitException.Kind.MEMORY,
          "the script needs more than " + limits.bytes() + " bytes of memory: keep less at once");
    }
    if (!payFor(Math.min(limits.bytes(), bytes + wanted + bytes / 32))) {
      throw new LuaLimitException(
          LuaLimitException.Kind.UNPAID, "no memory is free for the script");
    }
  }

  /** Names who is asked for the bytes that the run needs, and returns those that it may use. */
  public void payBy(LongUnaryOperator newPayer) {
    payer = newPayer;
    paidFor = 0;
    reviewAt = GARBAGE_PER_REVIEW;
  }

  private boolean payFor(long needed) {
    if (needed > paidFor) {
      paidFor = Math.min(limits.bytes(), payer.applyAsLong(needed));
    }
    return needed <= paidFor;
  }

  public void allocateString(long length) {
    allocate(LiveBytes.STRING + sizeOfText(Math.min(length, Integer.MAX_VALUE)));
    checkLength(length);
  }

  /** Sets the memory that a text of a given length counts. By default, that is its length. */
  public void countTextsBy(LongUnaryOperator size) {
    sizeOfText = size;
  }

  public long sizeOfText(long length) {
    return sizeOfText.applyAsLong(length);
  }

  /** Ends the run if a string or an array is too long for any limit on memory. */
  void checkLength(long length) {
    if (length >= LuaLimits.MAX_OBJECT) {
      throw new LuaLimitException(
          LuaLimitException.Kind.SIZE,
          "the script needs a string of 1 GiB, or a table of hundreds of millions of values");
    }
  }

  /** Charges for an array of values. */
  public void allocateValues(int count) {
    allocate((long) LiveBytes.VALUE * count);
  }

  /** Charges for memory that the host keeps until the run ends. */
  public void retain(long size) {
    allocate(size);
    retained += size;
  }

  public LuaTable newTable() {
    return newTable(0, 0);
  }

  public LuaTable newTable(int arraySize, int hashSize) {
    allocate(LiveBytes.TABLE);
    return new LuaTable(this, arraySize, hashSize);
  }

  /** A function of this run. {@code kept} are the Lua values that its body keeps. */
  public LuaFunction newFunction(LuaBuiltin.Body body, @Nullable Object... kept) {
    allocate(2 * LiveBytes.CLOSURE + (long) LiveBytes.VALUE * kept.length);
    return new LuaBuiltin(body, kept);
  }

  int idOf(LuaObject object) {
    if (object.id == 0) {
      object.id = ++lastId;
    }
    return object.id;
  }

  /** A number, or a string that is one; else null. */
  public @Nullable Double toNumber(@Nullable Object value) {
    if (value instanceof Double number) {
      return number;
    }
    return value instanceof String text ? LuaNumbers.parse(this, text) : null;
  }

  /** A string, or a number as a string; else null. */
  public @Nullable String toText(@Nullable Object value) {
    if (value instanceof String text) {
      return text;
    }
    return value instanceof Double number ? LuaNumbers.toText(this, number) : null;
  }

  /** What {@code tostring} gives for a value without a metamethod. */
  public String describe(@Nullable Object value) {
    if (value instanceof LuaUserdata) {
      return "userdata: (nil)";
    }
    if (value instanceof LuaObject object) {
      allocateString(64);
      long address = 0x550000000000L + 64 * Integer.toUnsignedLong(idOf(object));
      return LuaValues.typeName(value) + ": 0x" + Long.toHexString(address);
    }
    String text = toText(value);
    return text != null ? text : value == null ? "nil" : value.toString();
  }

  /** {@code value[key]}, with metamethods. */
  public @Nullable Object index(@Nullable Object value, @Nullable Object key) {
    hold(value);
    Object found = LuaOperators.index(this, value, key, null);
    release();
    return found;
  }

  /** {@code a < b}, with metamethods. */
  public boolean less(@Nullable Object a, @Nullable Object b) {
    return LuaOperators.less(this, a, b, false);
  }

  /** {@code a == b}, without metamethods. */
  public boolean rawEquals(@Nullable Object a, @Nullable Object b) {
    if (a instanceof Double x) {
      return b instanceof Double y && x.doubleValue() == y.doubleValue();
    }
    if (a instanceof String x && b instanceof String y && x.length() == y.length()) {
      step(x.length() / BYTES_PER_STEP);
    }
    return Objects.equals(a, b);
  }

  public @Nullable LuaTable metatable(@Nullable Object value) {
    if (value instanceof LuaTable table) {
      return table.metatable();
    }
    return value instanceof String ? stringMetatable : null;
  }

  public @Nullable Object metamethod(@Nullable Object value, String event) {
    LuaTable metatable = metatable(value);
    if (metatable == null) {
      return null;
    }
    step(2);
    return metatable.get(event);
  }

  /** The error of a builtin. It starts with the position of the call. */
  public LuaError error(String message) {
    return error(message, 1);
  }

  /** An error with the position of a call: 0 is the one that runs, 1 its caller, and so on. */
  public LuaError error(String message, long level) {
    allocateString(message.length());
    Activation call = running;
    long left = level;
    for (; call != null && left > 0; call = call.caller) {
      step(1);
      left -= call instanceof LuaFrame frame ? 1L + frame.tailCalls : 1;
    }
    if (left == 0 && call instanceof LuaFrame frame) {
      return new LuaError(frame.function.code.source().label() + ":" + frame.line + ": " + message);
    }
    return new LuaError(message);
  }

  /** The line that runs. After the run, the line at which an exception ended it. 0 if none. */
  public int line() {
    LuaFrame frame = running == null ? thrownIn : innermostFrame();
    return frame == null ? 0 : frame.line;
  }

  /** The name of the chunk that has {@link #line}, or an empty string. */
  public String source() {
    LuaFrame frame = running == null ? thrownIn : innermostFrame();
    return frame == null ? "" : frame.function.code.source().name();
  }

  private @Nullable LuaFrame innermostFrame() {
    for (Activation call = running; call != null; call = call.caller) {
      if (call instanceof LuaFrame frame) {
        return frame;
      }
    }
    return null;
  }

  /** The bytes that were reachable at the last count, and all that were allocated since. */
  public long bytesUsed() {
    return bytes;
  }

  /** As {@code math.randomseed} does. */
  public void seedRandom(int seed) {
    random = Integer.toUnsignedLong(seed) << 16 | 0x330E;
  }

  /** From 0 to below 1. It is POSIX's {@code lrand48}, so a seed gives what it gives in Redis. */
  public double nextRandom() {
    random = (random * 0x5DEECE66DL + 0xB) & ((1L << 48) - 1);
    return (double) ((random >>> 17) % Integer.MAX_VALUE) / Integer.MAX_VALUE;
  }

  private static @Nullable Object unknownGlobal(LuaState lua, LuaArgs args) {
    String name = lua.toText(args.get(2));
    throw lua.error(
        name == null
            ? "Second argument to luaProtectedTableError must be a string or number"
            : "Script attempted to access nonexistent global variable '" + name + "'");
  }
}
