package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.access.AuditLog;
import dev.memdi.access.Verb;
import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Database;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.api.Step;
import dev.memdi.api.feature.Feature;
import dev.memdi.command.CommandException;
import dev.memdi.command.KeySpec;
import dev.memdi.command.StepAnswers;
import dev.memdi.command.key.KeyCommands;
import dev.memdi.command.scan.Glob;
import dev.memdi.command.scan.ScanOptions;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.KeyList;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Cursors;
import dev.memdi.edge.resp.plan.CommandBatch;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Commands on all keys of a keyspace, such as {@code SCAN} and {@code FLUSHDB}. */
public final class KeyspaceCommands {
  private static final int PAGE = 1000;
  private static final int SAMPLE = 64;

  private KeyspaceCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        readAll("scan", -2, KeyspaceCommands::scan),
        readAll("keys", 2, KeyspaceCommands::keys).also(Category.DANGEROUS),
        readAll("randomkey", 1, KeyspaceCommands::randomKey),
        readAll("dbsize", 1, KeyspaceCommands::dbsize).fast().group("server", Category.KEYSPACE),
        flushRow("flushdb"),
        flushRow("flushall"),
        write("swapdb", 3, KeyspaceCommands::swap)
            .keys(KeySpec.NONE)
            .fast()
            .group("server", Category.KEYSPACE)
            .also(Category.DANGEROUS));
  }

  private static Plan swap(Call call) {
    throw call.redirects()
        ? CommandException.inClusterMode("SWAPDB")
        : new CommandException(
            new Refusal.Invalid(
                "SWAPDB is not supported, since it would rewrite all keys of both databases: use SELECT or MOVE"));
  }

  /** The stored form of a name's prefix in the client's database. */
  private static Bytes stored(Call call, Bytes prefix) {
    return call.keyOf(call.database(), prefix).bytes();
  }

  private static CommandRow readAll(String name, int arity, Command.Action action) {
    return read(name, arity, action).keys(KeySpec.NONE).alone();
  }

  private static CommandRow flushRow(String name) {
    return write(name, -1, KeyspaceCommands::flush)
        .keys(KeySpec.NONE)
        .noMulti()
        .group("server", Category.KEYSPACE)
        .also(Category.DANGEROUS);
  }

  private static Plan scan(Call call) {
    Cursors cursors = call.backend().cursors();
    Optional<Key> after = cursors.resolve(call.word(1)).map(Key::new);
    ScanOptions options = ScanOptions.parse(call.in(), 2);
    int limit = (int) Math.min(options.count(), call.backend().settings().limits().scan());
    Operation read = names(call, stored(call, options.match().prefix()), after, limit);
    return later(
        call,
        read,
        result -> {
          Result.Page page = (Result.Page) result;
          String next = lastKey(page).map(key -> cursors.afterKey(key.bytes())).orElse("0");
          List<Reply> keys =
              page.entries().stream()
                  .filter(entry -> options.accepts(type(read, entry)))
                  .map(entry -> Database.name(entry.key()))
                  .filter(options.match()::matches)
                  .map(Reply::bulk)
                  .toList();
          return Reply.array(List.of(Reply.bulk(next), Reply.array(keys)));
        });
  }

  /** The key after which the next page starts; empty if this page is the last. */
  private static Optional<Key> lastKey(Result.Page page) {
    return page.more() && !page.entries().isEmpty()
        ? Optional.of(page.entries().getLast().key())
        : Optional.empty();
  }

  /** A page of keys of all types. See {@link #type} for their entries. */
  private static Operation names(Call call, Bytes prefix, Optional<Key> after, int limit) {
    return call.client().router().has(Feature.COLLECTIONS)
        ? new Operation.Names(prefix, after, limit)
        : new Operation.Scan(prefix, after, limit);
  }

  private static String type(Operation page, Result.Entry entry) {
    return page instanceof Operation.Names ? KeyCommands.typeOf(entry.value()) : "string";
  }

  private static Plan keys(Call call) {
    Glob glob = Glob.of(call.word(1));
    Bytes prefix = stored(call, glob.prefix());
    return new Plan.Later(
        whenDone -> page(call, glob, prefix, Optional.empty(), new KeyList(call), whenDone));
  }

  private static void page(
      Call call,
      Glob glob,
      Bytes prefix,
      Optional<Key> after,
      KeyList found,
      Consumer<Reply> whenDone) {
    int limit = Math.min(PAGE, call.backend().settings().limits().scan());
    submitRead(
        call,
        names(call, prefix, after, limit),
        whenDone,
        result -> {
          Result.Page page = (Result.Page) result;
          for (Result.Entry entry : page.entries()) {
            Bytes key = Database.name(entry.key());
            if (glob.matches(key) && !found.add(key)) {
              whenDone.accept(found.tooLarge("use SCAN"));
              return;
            }
          }
          if (lastKey(page).isPresent()) {
            page(call, glob, prefix, lastKey(page), found, whenDone);
          } else {
            whenDone.accept(found.reply());
          }
        });
  }

  private static Plan dbsize(Call call) {
    Operation count = new Operation.Count(Database.prefix(call.database()));
    return later(call, count, result -> Reply.integer(((Result.Counted) result).keys()));
  }

  private static Plan randomKey(Call call) {
    byte[] anywhere = new byte[2];
    ThreadLocalRandom.current().nextBytes(anywhere);
    Optional<Key> after = Optional.of(Database.key(call.database(), Bytes.wrap(anywhere)));
    return new Plan.Later(whenDone -> randomKey(call, after, whenDone));
  }

  /** Picks one of the next keys, or one of the first keys if none follows. */
  private static void randomKey(Call call, Optional<Key> after, Consumer<Reply> whenDone) {
    submitRead(
        call,
        names(call, Database.prefix(call.database()), after, SAMPLE),
        whenDone,
        result -> {
          List<Result.Entry> entries = ((Result.Page) result).entries();
          if (!entries.isEmpty()) {
            int at = ThreadLocalRandom.current().nextInt(entries.size());
            whenDone.accept(Reply.bulk(Database.name(entries.get(at).key())));
          } else if (after.isPresent()) {
            randomKey(call, Optional.empty(), whenDone);
          } else {
            whenDone.accept(Reply.NULL);
          }
        });
  }

  /** Plans a command that submits one read of its own, outside a batch. */
  static Plan later(Call call, Operation read, Function<Result, Reply> reply) {
    return new Plan.Later(whenDone ->
        submitRead(call, read, whenDone, result -> whenDone.accept(reply.apply(result))));
  }

  /** Passes the result of a read to {@code next}, or replies with the error. */
  private static void submitRead(
      Call call, Operation read, Consumer<Reply> whenDone, Consumer<Result> next) {
    submitRead(call, read, call.client().options().consistency(), whenDone, next);
  }

  private static void submitRead(
      Call call,
      Operation read,
      Consistency consistency,
      Consumer<Reply> whenDone,
      Consumer<Result> next) {
    CommandBatch.Options options = call.client().options();
    call.client()
        .router()
        .submit(
            new Request(read, options.ack(), consistency, options.timeout()),
            outcome -> {
              switch (outcome) {
                case Outcome.Done done -> next.accept(done.result());
                case Outcome.Refused(Refusal refusal) ->
                    whenDone.accept(Reply.error(CommandException.line(refusal)));
                case Outcome.Unknown unknown ->
                    whenDone.accept(Reply.error(Errors.of(unknown).line()));
              }
            });
  }

  /** {@code FLUSHALL} and {@code FLUSHDB}: delete the keys that the user may read and write. */
  private static Plan flush(Call call) {
    boolean plain =
        call.size() == 1
            || (call.size() == 2
                && (call.option(1).equals("SYNC") || call.option(1).equals("ASYNC")));
    if (!plain) {
      throw CommandException.syntax();
    }
    List<Bytes> names = call.client().router().changeable().inOrder();
    var audit = call.client().router().auditOfFlush(call.command().name(), call.database());
    if (names.isEmpty()) {
      audit.accept(AuditLog.Outcome.DENIED);
      throw Errors.of(call.client().node().user().denied(Verb.READ, ""));
    }
    boolean all =
        call.command().name().equals("flushall")
            && !call.client().router().keyspace().isLeaderless();
    List<Bytes> prefixes =
        (all ? IntStream.range(0, Database.COUNT) : IntStream.of(call.database()))
            .mapToObj(Database::prefix)
            .flatMap(database -> names.stream().map(database::concat))
            .toList();
    return new Plan.Later(whenDone ->
        flush(
            call,
            prefixes,
            Optional.empty(),
            reply -> {
              audit.accept(
                  reply.equals(Reply.OK) ? AuditLog.Outcome.DONE : AuditLog.Outcome.UNKNOWN);
              whenDone.accept(reply);
            }));
  }

  /** Deletes page by page. Keys that are added before the current position in the meantime stay. */
  private static void flush(
      Call call, List<Bytes> prefixes, Optional<Key> after, Consumer<Reply> whenDone) {
    if (prefixes.isEmpty()) {
      call.backend().tracking().flushed(call.client());
      whenDone.accept(Reply.OK);
      return;
    }
    List<Bytes> others = prefixes.subList(1, prefixes.size());
    int limit = Math.min(PAGE, call.backend().settings().limits().scan());
    submitRead(
        call,
        names(call, prefixes.getFirst(), after, limit),
        call.client().router().keyspace().isLeaderless()
            ? Consistency.LOCAL
            : Consistency.LINEARIZABLE,
        whenDone,
        result -> {
          Result.Page page = (Result.Page) result;
          if (page.entries().isEmpty()) {
            flush(call, others, Optional.empty(), whenDone);
            return;
          }
          List<Step> deletes = new ArrayList<>();
          page.entries()
              .forEach(entry -> deletes.add(new Step.Make(Operation.Delete.of(entry.key()))));
          Key last = page.entries().getLast().key();
          CommandBatch batch = new CommandBatch(call.client().router(), call.client().options());
          int all = batch.add(deletes);
          batch.submit(() -> {
            Optional<Reply> error = error(batch.answers(all));
            if (error.isPresent()) {
              whenDone.accept(error.get());
            } else if (page.more()) {
              flush(call, prefixes, Optional.of(last), whenDone);
            } else {
              flush(call, others, Optional.empty(), whenDone);
            }
          });
        });
  }

  private static Optional<Reply> error(StepAnswers answers) {
    try {
      answers.checkAllDone();
      return Optional.empty();
    } catch (CommandException e) {
      return Optional.of(Reply.error(e.line()));
    }
  }
}
