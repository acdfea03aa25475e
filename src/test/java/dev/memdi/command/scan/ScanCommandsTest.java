package dev.memdi.command.scan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.memdi.api.Bytes;
import dev.memdi.api.DrawnKey;
import dev.memdi.api.Key;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Result;
import dev.memdi.api.Revision;
import dev.memdi.api.Step;
import dev.memdi.command.Arguments;
import dev.memdi.command.CommandContext;
import dev.memdi.command.registry.DataCommands;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The commands on a source that reads ten keys at once, and whose draws always miss. */
class ScanCommandsTest implements KeyPages {
  private final TreeSet<Key> keys = new TreeSet<>();
  private final Cursors cursors = new Cursors(1 << 20);
  private final Queue<Runnable> answers = new ArrayDeque<>();
  private final List<ReplyValue> replies = new ArrayList<>();
  private final Random random = new Random(1);
  private int nextJob = 1_000_000;
  private int jobsPerRequest;
  private int requests;
  private boolean canDraw = true;

  @Test
  void oneCallEndsAlthoughWritersAddMoreThanEachOfItsRequestsReads() {
    addJobs(100);
    keys.add(Key.utf8("z:cart"));
    jobsPerRequest = 50;
    ReplyValue cart = ReplyValue.array(ReplyValue.text("z:cart"));
    assertThat(call("keys *:cart")).isEqualTo(cart);
    assertThat(call("scan 0 match *:cart count 1000000"))
        .isEqualTo(ReplyValue.array(ReplyValue.text("0"), cart));
  }

  @Test
  void aRandomKeyIsUniformAfterAllDrawsHaveMissed() {
    addJobs(25);
    Map<ReplyValue, Integer> times = new HashMap<>();
    for (int i = 0; i < 5000; i++) {
      times.merge(call("randomkey"), 1, Integer::sum);
    }
    assertThat(times.values()).hasSize(25).allSatisfy(n -> assertThat(n).isBetween(150, 250));
  }

  @Test
  void aRandomKeyTakesOnePageAndNoDrawBesideOlderNodes() {
    addJobs(1000);
    canDraw = false;
    assertThat(call("randomkey")).isNotEqualTo(ReplyValue.NULL);
    assertThat(requests).isEqualTo(1);
  }

  private void addJobs(int count) {
    Stream.generate(() -> Key.utf8("job:" + nextJob++)).limit(count).forEach(keys::add);
  }

  private ReplyValue call(String command) {
    List<Bytes> words = Stream.of(command.split(" ")).map(Bytes::utf8).toList();
    var row = Objects.requireNonNull(DataCommands.find(words));
    var in = new Arguments(row.name(), words, new CommandContext.InShard(0, 0, random.nextLong()));
    ((ScanCommands.OfKeys) row.action()).plan(in, this).run();
    for (requests = 0; !answers.isEmpty(); requests++) {
      assertThat(requests).isLessThan(100);
      addJobs(jobsPerRequest);
      Stream.generate(keys::pollFirst).limit(jobsPerRequest).forEach(_ -> {});
      answers.remove().run();
    }
    return replies.removeLast();
  }

  @Override
  public void names(
      int database, Bytes prefix, Optional<Key> after, int limit, Consumer<Result.Page> next) {
    var rest = keys.tailSet(after.orElse(new Key(prefix)), false);
    List<Result.Entry> entries =
        rest.stream()
            .limit(limit)
            .map(key -> new Result.Entry(key, Bytes.EMPTY, Revision.NONE, Optional.empty()))
            .toList();
    Result.Page page = new Result.Page(entries, rest.size() > limit);
    answers.add(() -> next.accept(page));
  }

  @Override
  public boolean canDraw() {
    return canDraw;
  }

  @Override
  public void draw(int database, long seed, Consumer<DrawnKey> next) {
    answers.add(() -> next.accept(new DrawnKey(1000, Optional.empty())));
  }

  @Override
  public void reply(ReplyValue reply) {
    replies.add(reply);
  }

  @Override
  public Cursors cursors() {
    return cursors;
  }

  @Override
  public int largestPage() {
    return 10;
  }

  @Override
  public long replyBytes() {
    return Long.MAX_VALUE;
  }

  @Override
  public void awaitCursor() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void reserve(long bytes, Runnable next) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void elements(Step page, Consumer<Result.Elements> next) {
    throw new UnsupportedOperationException();
  }

  @Override
  public void count(int database, LongConsumer next) {
    throw new UnsupportedOperationException();
  }

  @Override
  public String typeOf(Result.Entry entry) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<Bytes> beginFlush() {
    throw new UnsupportedOperationException();
  }

  @Override
  public void flush(List<Bytes> prefixes, Walk walk) {
    throw new UnsupportedOperationException();
  }
}
