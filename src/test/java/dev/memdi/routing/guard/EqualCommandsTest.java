package dev.memdi.routing.guard;

import static dev.memdi.api.CollectionType.HASH;
import static dev.memdi.api.CollectionType.SET;
import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** A user who lacks a command must not get its effect by a request that names no command. */
class EqualCommandsTest {
  private static final Key KEY = Key.utf8("k");
  private static final Bytes NAME = Bytes.utf8("n");
  private static final Operation.Set WRITE = Operation.Set.of(KEY, NAME);
  private static final Operation.Batch BATCH =
      new Operation.Batch(List.of(), List.of(WRITE, Operation.Delete.of(Key.utf8("other"))));
  private static final ElementQuery.Sample SAMPLE = new ElementQuery.Sample(0, 1, true);
  private static final Optional<Duration> TTL = Optional.of(Duration.ofSeconds(1));

  private static void assertNeeds(String commands, Operation operation) {
    assertThat(EqualCommands.of(operation)).containsExactly(commands.split(" "));
  }

  private static void assertNeeds(String commands, Step... steps) {
    assertNeeds(commands, new Operation.Steps(List.of(), List.of(steps)));
  }

  private static void assertHashAndSetNeed(String commands, ElementQuery query) {
    assertNeeds(
        commands,
        new Step.Inspect(new Operation.Elements(KEY, HASH, query)),
        new Step.Inspect(new Operation.Elements(KEY, SET, query)));
  }

  private static void assertHashAndSetNeed(String commands, ElementEdit edit) {
    assertNeeds(commands, new Step.Alter(KEY, HASH, edit), new Step.Alter(KEY, SET, edit));
  }

  private static List<Bytes> words(String line) {
    return Stream.of(line.split(" ")).map(Bytes::utf8).toList();
  }

  private static Step script(String line) {
    return new Step.Script(words(line), List.of(), 0, 0, 0);
  }

  @Test
  void readsNeedTheirCommands() {
    assertNeeds("get", new Operation.Get(KEY));
    assertNeeds("get", new Operation.GetVersions(KEY));
    assertNeeds("mget", new Operation.GetMany(List.of(KEY)));
    assertNeeds("exists", new Operation.Contains(KEY));
    assertNeeds("scan get", new Operation.Scan(NAME, Optional.empty(), 1));
    assertNeeds("scan", new Operation.Names(NAME, Optional.empty(), 1));
    assertNeeds("dbsize", new Operation.Count(NAME));
    assertNeeds("watch", new Operation.UnchangedSince(List.of(KEY), Revision.NONE));
    assertNeeds("get exists", new Step.Look(KEY), new Step.Peek(KEY));
  }

  @Test
  void writesNeedTheirCommands() {
    assertNeeds("set", WRITE);
    assertNeeds("mset", new Operation.SetMany(List.of(WRITE)));
    assertNeeds("del", Operation.Delete.of(KEY));
    assertNeeds("incrby", new Operation.Increment(KEY, 1));
    assertNeeds("append", new Operation.Append(KEY, NAME));
    assertNeeds("expire", new Step.Retime(KEY, TTL, Step.When.ALWAYS));
    assertNeeds("persist", new Step.Retime(KEY, Optional.empty(), Step.When.SOME));
    assertNeeds("setrange", new Step.Splice(KEY, 1, NAME));
    assertNeeds("incrbyfloat", new Step.AddDecimal(KEY, BigDecimal.ONE));
    assertNeeds("rename", new Step.Copy(KEY, Key.utf8("other"), true, true));
    assertNeeds("copy", new Step.Copy(KEY, Key.utf8("other"), false, true));
  }

  @Test
  void messagesOfNodesNeedSync() {
    assertNeeds("sync", new Operation.Coordination(NAME));
    assertNeeds("sync", new Operation.Fetch(NAME));
  }

  @Test
  void requestWithPartsNeedsTheCommandOfEach() {
    Step set = new Step.Make(WRITE);
    var steps = new Operation.Steps(List.of(), List.of(new Step.Look(KEY), set));
    assertNeeds("set del", BATCH);
    assertNeeds("set del", new Step.Together(BATCH));
    assertNeeds("get set", new Operation.Exec(steps, false));
    assertNeeds("set", new Step.AsOf(0, new Step.OnStrings(set)));
    assertNeeds(
        "exists get",
        new Operation.ReadEach(List.of(new Operation.Contains(KEY), new Operation.Get(KEY))));
  }

  @Test
  void readsOfCollectionsNeedTheCommandOfTheirType() {
    ElementQuery all = new ElementQuery.All(true);
    assertHashAndSetNeed("hlen scard", new ElementQuery.Size());
    assertHashAndSetNeed("hlen scard", new ElementQuery.Memory());
    assertHashAndSetNeed("hget sismember", new ElementQuery.Named(List.of(NAME)));
    assertHashAndSetNeed("hgetall smembers", all);
    assertHashAndSetNeed("hscan sscan", new ElementQuery.Page(Optional.empty(), 1));
    assertHashAndSetNeed("hrandfield srandmember", SAMPLE);
    assertNeeds("lrange", new Operation.Elements(KEY, CollectionType.LIST, all));
    assertNeeds("json.get", new Operation.Elements(KEY, CollectionType.JSON, all));
  }

  @Test
  void editsOfCollectionsNeedTheCommandOfTheirType() {
    assertHashAndSetNeed("hset sadd", new ElementEdit.Put(List.of(), true));
    assertHashAndSetNeed("hdel srem", new ElementEdit.Remove(List.of(NAME)));
    assertHashAndSetNeed("hgetdel spop", new ElementEdit.Take(SAMPLE));
    assertHashAndSetNeed("expire expire", new ElementEdit.Retime(TTL));
    assertHashAndSetNeed("restore restore", new ElementEdit.Restore(0, true, List.of()));
    assertNeeds(
        "hincrby hincrbyfloat",
        new Step.Alter(KEY, HASH, new ElementEdit.Increase(NAME, 1)),
        new Step.Alter(KEY, HASH, new ElementEdit.IncreaseDecimal(NAME, BigDecimal.ONE)));
  }

  @Test
  void scriptStepNeedsTheCommandThatItNames() {
    assertNeeds("fcall", script("FCALL f 0"));
    assertNeeds("function|flush", script("FUNCTION FLUSH"));
    assertNeeds("flushall", script("FLUSHALL"));
    assertNeeds("ft.dropindex", script("FT.DROPINDEX i"));
    assertNeeds("ft.create", script("FT._RESTORE i"));
    assertNeeds("eval", script("UNKNOWN"));
  }
}
