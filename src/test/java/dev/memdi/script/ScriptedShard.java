package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.WriteBounds;
import dev.memdi.api.codec.BurstEncoder;
import dev.memdi.command.CommandException;
import dev.memdi.command.CommandInfo;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.scan.Cursors;
import dev.memdi.edge.resp.StandardCommands;
import dev.memdi.edge.resp.protocol.ReplyWriter;
import dev.memdi.lua.LuaLimits;
import dev.memdi.memory.Accounts;
import dev.memdi.memory.MemoryAccount;
import dev.memdi.store.StateMachine;
import dev.memdi.store.StoreRules;
import dev.memdi.table.MemoryTable;
import io.netty.buffer.UnpooledByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** Runs scripts on one shard without a coordinator, so nothing is undone. Characters are bytes. */
final class ScriptedShard implements UnlimitedKeys, LoneHost {
  static final int REPLY_BYTES = 4 << 20;
  private static final WriteBounds BOUNDS = new WriteBounds(1 << 20, 32 << 20);

  final List<Runnable> beforeCommit = new ArrayList<>();
  final List<Runnable> afterCommit = new ArrayList<>();
  final List<String> published = new ArrayList<>();
  final LuaScripts scripts;
  private long held;
  final Cursors cursors = new Cursors(1 << 20);
  ScriptPermissions permissions = ScriptPermissions.ALL;
  Function<Step, Optional<Refusal>> check = _ -> Optional.empty();
  long seed = 7;
  int version = 2;

  private final int stackBytes;
  private final MemoryAccount account = Accounts.ample();
  private final StateMachine state =
      new StateMachine(0, 1 << 16, StoreRules.SOUND, new MemoryTable());

  ScriptedShard() {
    this(LuaLimits.DEFAULT.steps());
  }

  ScriptedShard(long steps) {
    this(steps, LuaLimits.DEFAULT.stackBytes());
  }

  ScriptedShard(long steps, int stackBytes) {
    this.stackBytes = stackBytes;
    scripts = new LuaScripts(new LuaLimits(steps, 16 << 20, stackBytes), REPLY_BYTES, this);
  }

  /** The reply on the wire, with spaces for line breaks. A refusal starts with {@code refused}. */
  String eval(String text, String... args) {
    return command(
        Stream.concat(Stream.of("EVAL", text, "0"), Stream.of(args)).toArray(String[]::new));
  }

  String command(String... arguments) {
    return show(() ->
        scripts.eval(scripts.compile(ScriptReplies.bytes(arguments[1])), request(arguments), this));
  }

  String call(String library, String... arguments) {
    return show(() ->
        scripts.call(
            scripts.library(ScriptReplies.bytes(library)), arguments[1], request(arguments), this));
  }

  private ScriptRequest request(String... arguments) {
    return ScriptRequest.of(
        Stream.of(arguments).map(ScriptReplies::bytes).toList(),
        0,
        1_700_000_000_123L,
        seed,
        permissions);
  }

  private String show(Supplier<Outcome> run) {
    held = 0;
    try {
      Outcome outcome = onOwnStack(run);
      if (outcome instanceof Outcome.Refused(Refusal refusal)) {
        return "refused " + CommandException.line(refusal);
      }
      ReplyWriter out = new ReplyWriter(version);
      out.value(((Result.Replied) ((Outcome.Done) outcome).result()).value());
      String wire =
          out.toBuffer(new UnpooledByteBufAllocator(false)).toString(StandardCharsets.ISO_8859_1);
      return wire.substring(0, wire.length() - 2).replace("\r\n", " ");
    } catch (CommandException e) {
      return "refused " + e.line();
    }
  }

  private Outcome onOwnStack(Supplier<Outcome> run) {
    try {
      return CompletableFuture.supplyAsync(run, Thread.ofPlatform().stackSize(stackBytes)::start)
          .join();
    } catch (CompletionException e) {
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  @Override
  public Optional<? extends CommandInfo> command(List<Bytes> arguments) {
    return StandardCommands.table().find(arguments);
  }

  @Override
  public MemoryAccount account() {
    return account;
  }

  @Override
  public Cursors cursors() {
    return cursors;
  }

  @Override
  public Outcome run(Step step) {
    long index = state.appliedIndex() + 1;
    BurstEncoder encoder = new BurstEncoder(1, BOUNDS);
    encoder.add(index, new Operation.Steps(List.of(), List.of(step)));
    List<Outcome> outcomes = new ArrayList<>();
    state.apply(
        index,
        0,
        List.of(encoder.build(index)),
        new StateMachine.OutcomeListener() {
          @Override
          public void answered(int burst, long sequence, Outcome outcome) {
            outcomes.add(outcome);
          }

          @Override
          public void expired(long untilMillis) {}
        });
    return DataCommands.outcome(outcomes.getFirst());
  }

  @Override
  public List<Key> names(Bytes prefix, Optional<Key> after, int limit) {
    Result.Page page = (Result.Page) state.read(new Operation.Names(prefix, after, limit), 0);
    return page.entries().stream().map(Result.Entry::key).toList();
  }

  @Override
  public long count(Bytes prefix) {
    return names(prefix, Optional.empty(), Integer.MAX_VALUE).size();
  }

  @Override
  public long epochMicros() {
    return 1_700_000_000_123_456L;
  }

  @Override
  public void flush(List<Bytes> prefixes) {
    for (Bytes prefix : prefixes) {
      for (Key key : names(prefix, Optional.empty(), Integer.MAX_VALUE)) {
        var _ = run(new Step.Make(Operation.Delete.of(key)));
      }
    }
  }

  @Override
  public long held() {
    return held;
  }

  @Override
  public void hold(long bytes) {
    held += bytes;
  }

  @Override
  public long work() {
    return 0;
  }

  @Override
  public void countSteps(long steps) {}

  @Override
  public void beforeCommit(Runnable action) {
    beforeCommit.add(action);
  }

  @Override
  public void afterCommit(Runnable action) {
    afterCommit.add(action);
  }

  @Override
  public Optional<Refusal> refuse(Step step) {
    return check.apply(step);
  }

  @Override
  public long subscribers(boolean sharded, Bytes channel) {
    return sharded ? 1 : 2;
  }

  @Override
  public void publish(boolean sharded, Bytes channel, Bytes message) {
    published.add(sharded + " " + channel.utf8() + " " + message.utf8());
  }
}
