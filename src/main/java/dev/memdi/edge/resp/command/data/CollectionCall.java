package dev.memdi.edge.resp.command.data;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.Refusal;
import dev.memdi.api.Step;
import dev.memdi.command.CommandException;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.plan.Errors;
import dev.memdi.edge.resp.plan.Plan;
import dev.memdi.edge.resp.plan.StepAnswers;
import dev.memdi.edge.resp.protocol.Reply;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** A command on the collection that its first key holds. */
record CollectionCall(Call call, CollectionType type) {

  /** Smaller collections are scanned at once, as Redis does, and clients may rely on it. */
  private static final int SMALL = 128;

  CollectionCall {
    if (!call.client().router().allowsCollections()) {
      throw refusal(call);
    }
  }

  static CommandException refusal(Call call) {
    if (call.client().router().keyspace().isLeaderless()) {
      return Errors.of(Refusal.Invalid.needsLeader("this command"));
    }
    return !call.backend().topology().hasJoined()
        ? Errors.of(new Refusal.Unavailable("this node is not in its cluster yet"))
        : new CommandException(
            "ERR this command needs all nodes of the cluster to know it: a node of an earlier"
                + " version is among them");
  }

  Plan query(ElementQuery query, Function<StepAnswers, Reply> reply) {
    return Plan.one(new Step.Inspect(new Operation.Elements(call.key(1), type, query)), reply);
  }

  Plan edit(ElementEdit edit, Function<StepAnswers, Reply> reply) {
    return Plan.one(new Step.Alter(call.key(1), type, edit), reply);
  }

  /** Replies with the number that the edit returns. */
  Plan count(ElementEdit edit) {
    return edit(edit, answers -> Reply.integer(answers.counted(0)));
  }

  /** Removes the elements that the arguments name. */
  Plan remove() {
    return count(new ElementEdit.Remove(names(2)));
  }

  static Reply exists(Optional<Bytes> found) {
    return Reply.integer(found.isPresent() ? 1 : 0);
  }

  Plan size() {
    return query(new ElementQuery.Size(), answers -> Reply.integer(answers.counted(0)));
  }

  /** The arguments from {@code from} on. */
  List<Bytes> names(int from) {
    return call.words().subList(from, call.size());
  }

  /** Looks up the names from the second argument on; each reply depends on what was found. */
  Plan each(Function<Optional<Bytes>, Reply> reply) {
    List<Bytes> names = names(2);
    return query(
        new ElementQuery.Named(names),
        answers -> {
          Map<Bytes, Bytes> found = new HashMap<>();
          answers.elements(0).forEach(element -> found.put(element.name(), element.value()));
          return Reply.array(
              names.stream()
                  .map(name -> reply.apply(Optional.ofNullable(found.get(name))))
                  .toList());
        });
  }

  /** Looks up the second argument. */
  Plan one(Function<Optional<Bytes>, Reply> reply) {
    return query(
        new ElementQuery.Named(List.of(call.word(2))),
        answers -> reply.apply(answers.elements(0).stream().map(Element::value).findFirst()));
  }

  /** Replies with a page of elements and a cursor for the next one. */
  Plan scan(Function<Element, List<Reply>> reply) {
    Optional<Bytes> after = call.backend().cursors().resolve(call.word(2));
    ScanOptions options = ScanOptions.parse(call, 3, false);
    long count = Math.max(options.count(), SMALL);
    int limit = (int) Math.min(count, call.backend().settings().limits().scan());
    return query(
        new ElementQuery.Page(after, limit),
        answers -> {
          List<Element> page = answers.elements(0);
          String next =
              answers.hasMore(0)
                  ? call.backend().cursors().afterElement(page.getLast().name())
                  : "0";
          List<Reply> replies = new ArrayList<>();
          for (Element element : page) {
            if (options.match().matches(element.name())) {
              replies.addAll(reply.apply(element));
            }
          }
          return Reply.array(List.of(Reply.bulk(next), Reply.array(replies)));
        });
  }
}
