package dev.memdi.edge.resp.command.data;

import static dev.memdi.edge.resp.command.CommandRow.read;
import static dev.memdi.edge.resp.command.CommandRow.write;

import dev.memdi.api.Bytes;
import dev.memdi.api.Consistency;
import dev.memdi.api.Key;
import dev.memdi.api.Operation;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.api.Request;
import dev.memdi.api.Result;
import dev.memdi.edge.resp.command.CommandRow;
import dev.memdi.edge.resp.command.KeyList;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.Category;
import dev.memdi.edge.resp.dispatch.Command;
import dev.memdi.edge.resp.dispatch.Command.Keys;
import dev.memdi.edge.resp.dispatch.CommandBatch;
import dev.memdi.edge.resp.dispatch.CommandException;
import dev.memdi.edge.resp.dispatch.Errors;
import dev.memdi.edge.resp.dispatch.Plan;
import dev.memdi.edge.resp.protocol.Glob;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Consumer;

/** Commands on all keys of a keyspace, such as {@code SCAN} and {@code FLUSHDB}. */
public final class KeyspaceCommands {
  static final int PAGE = 1000;
  private static final int SAMPLE = 64;
  private static final int USUAL_COUNT = 10;

  private KeyspaceCommands() {}

  public static List<CommandRow> rows() {
    return List.of(
        readAll("scan", -2, KeyspaceCommands::scan),
        readAll("keys", 2, KeyspaceCommands::keys).also(Category.DANGEROUS),
        readAll("randomkey", 1, KeyspaceCommands::randomKey),
        readAll("dbsize", 1, KeyspaceCommands::dbsize).fast().group("server", Category.KEYSPACE),
        flush("flushdb"),
        flush("flushall"));
  }

  private static CommandRow readAll(String name, int arity, Command.Action action) {
    return read(name, arity, action).keys(Keys.NONE).alone();
  }

  private static CommandRow flush(String name) {
    return write(name, -1, FlushCommand::plan)
        .keys(Keys.NONE)
        .noMulti()
        .group("server", Category.KEYSPACE)
        .also(Category.DANGEROUS);
  }

  private static Plan scan(Call call) {
    Optional<Key> after = call.backend().cursors().resolve(call.word(1)).map(Key::new);
    Glob glob = Glob.of(Bytes.utf8("*"));
    long count = USUAL_COUNT;
    String type = "";
    for (int at = 2; at < call.size(); at += 2) {
      if (at + 1 == call.size()) {
        throw CommandException.syntax();
      }
      switch (call.option(at)) {
        case "MATCH" -> glob = Glob.of(call.word(at + 1));
        case "COUNT" -> {
          count = call.integer(at + 1);
          if (count < 1) {
            throw CommandException.syntax();
          }
        }
        case "TYPE" -> type = call.text(at + 1);
        default -> throw CommandException.syntax();
      }
    }
    int limit = (int) Math.min(count, call.backend().settings().limits().scan());
    Glob wanted = glob;
    String ofType = type;
    Operation page = names(call, wanted.prefix(), after, limit);
    return later(
        call,
        page,
        (result, whenDone) -> {
          Result.Page found = (Result.Page) result;
          String next =
              found.more() && !found.entries().isEmpty()
                  ? call.backend().cursors().afterKey(found.entries().getLast().key().bytes())
                  : "0";
          List<Reply> keys =
              found.entries().stream()
                  .filter(entry -> ofType.isEmpty() || ofType.equalsIgnoreCase(type(page, entry)))
                  .map(entry -> entry.key().bytes())
                  .filter(wanted::matches)
                  .map(Reply::bulk)
                  .toList();
          whenDone.accept(Reply.array(List.of(Reply.bulk(next), Reply.array(keys))));
        });
  }

  /** A page of keys of all types. See {@link #type} for their entries. */
  static Operation names(Call call, Bytes prefix, Optional<Key> after, int limit) {
    return call.client().router().allowsCollections()
        ? new Operation.Names(prefix, after, limit)
        : new Operation.Scan(prefix, after, limit);
  }

  private static String type(Operation page, Result.Entry entry) {
    return page instanceof Operation.Names ? KeyCommands.typeOf(entry.value()) : "string";
  }

  private static Plan keys(Call call) {
    Glob glob = Glob.of(call.word(1));
    return new Plan.Later(whenDone -> {
      KeyList found = KeyList.of(call);
      page(call, glob, Optional.empty(), found, whenDone);
    });
  }

  private static void page(
      Call call, Glob glob, Optional<Key> after, KeyList found, Consumer<Reply> whenDone) {
    int limit = Math.min(PAGE, call.backend().settings().limits().scan());
    ask(
        call,
        names(call, glob.prefix(), after, limit),
        whenDone,
        result -> {
          Result.Page page = (Result.Page) result;
          for (Result.Entry entry : page.entries()) {
            Bytes key = entry.key().bytes();
            if (glob.matches(key) && !found.add(key)) {
              whenDone.accept(found.tooLarge("use SCAN"));
              return;
            }
          }
          if (page.more() && !page.entries().isEmpty()) {
            page(call, glob, Optional.of(page.entries().getLast().key()), found, whenDone);
          } else {
            whenDone.accept(found.reply());
          }
        });
  }

  private static Plan dbsize(Call call) {
    return later(
        call,
        new Operation.Count(Bytes.EMPTY),
        (result, whenDone) -> whenDone.accept(Reply.integer(((Result.Counted) result).keys())));
  }

  private static Plan randomKey(Call call) {
    byte[] anywhere = new byte[2];
    ThreadLocalRandom.current().nextBytes(anywhere);
    Optional<Key> after = Optional.of(new Key(Bytes.wrap(anywhere)));
    return later(
        call,
        sample(call, after),
        (result, whenDone) -> {
          Result.Page page = (Result.Page) result;
          if (page.entries().isEmpty()) {
            ask(
                call,
                sample(call, Optional.empty()),
                whenDone,
                first -> whenDone.accept(anyOf((Result.Page) first)));
          } else {
            whenDone.accept(anyOf(page));
          }
        });
  }

  private static Operation sample(Call call, Optional<Key> after) {
    return names(call, Bytes.EMPTY, after, SAMPLE);
  }

  private static Reply anyOf(Result.Page page) {
    if (page.entries().isEmpty()) {
      return Reply.NULL;
    }
    int at = ThreadLocalRandom.current().nextInt(page.entries().size());
    return Reply.bulk(page.entries().get(at).key().bytes());
  }

  /** Handles the result of a read. */
  private interface Next {
    void with(Result result, Consumer<Reply> whenDone);
  }

  private static Plan later(Call call, Operation read, Next next) {
    return new Plan.Later(
        whenDone -> ask(call, read, whenDone, result -> next.with(result, whenDone)));
  }

  /** Passes the result of a read to {@code next}, or replies with the error. */
  private static void ask(
      Call call, Operation read, Consumer<Reply> whenDone, Consumer<Result> next) {
    ask(call, read, call.client().wish().consistency(), whenDone, next);
  }

  static void ask(
      Call call,
      Operation read,
      Consistency consistency,
      Consumer<Reply> whenDone,
      Consumer<Result> next) {
    CommandBatch.Wish wish = call.client().wish();
    call.client()
        .router()
        .submit(
            new Request(read, wish.ack(), consistency, wish.timeout()),
            outcome -> {
              switch (outcome) {
                case Outcome.Done done -> next.accept(done.result());
                case Outcome.Refused(Refusal refusal) ->
                    whenDone.accept(Reply.error(Errors.line(refusal)));
                case Outcome.Unknown unknown ->
                    whenDone.accept(Reply.error(Errors.of(unknown).line()));
              }
            });
  }
}
