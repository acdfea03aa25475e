package dev.memdi.command;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.Element;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.ReplyValue;
import dev.memdi.api.Step;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/** Plans a call on a collection of this type, which the first key of the call holds. */
public record CollectionCall(CollectionType type) {

  /** Whether only a keyspace with leaders has this type: replicas merge only hashes and sets. */
  public static boolean needsLeaders(CollectionType type) {
    return type != CollectionType.HASH && type != CollectionType.SET;
  }

  public StepPlan query(Arguments in, ElementQuery query, Function<StepAnswers, ReplyValue> reply) {
    return StepPlan.one(new Step.Inspect(new Operation.Elements(in.key(1), type, query)), reply);
  }

  public StepPlan edit(Arguments in, ElementEdit edit, Function<StepAnswers, ReplyValue> reply) {
    return StepPlan.one(new Step.Alter(in.key(1), type, edit), reply);
  }

  /** Replies with the number that the edit returns. */
  public StepPlan count(Arguments in, ElementEdit edit) {
    return edit(in, edit, answers -> ReplyValue.integer(answers.counted(0)));
  }

  /** Removes the elements that the arguments name. */
  public StepPlan remove(Arguments in) {
    return count(in, new ElementEdit.Remove(names(in)));
  }

  public static ReplyValue exists(Optional<Bytes> found) {
    return ReplyValue.integer(found.isPresent() ? 1 : 0);
  }

  public StepPlan size(Arguments in) {
    return query(in, new ElementQuery.Size(), answers -> ReplyValue.integer(answers.counted(0)));
  }

  /** The arguments behind the key. */
  public static List<Bytes> names(Arguments in) {
    return in.size() == 3 ? List.of(in.argument(2)) : in.all().subList(2, in.size());
  }

  /** Looks up the names from the second argument on; each reply depends on what was found. */
  public Planner each(Function<Optional<Bytes>, ReplyValue> reply) {
    return in -> {
      List<Bytes> names = names(in);
      return query(in, new ElementQuery.Named(names), answers -> replies(names, answers, reply));
    };
  }

  private static ReplyValue replies(
      List<Bytes> names, StepAnswers answers, Function<Optional<Bytes>, ReplyValue> reply) {
    Iterator<Element> found = answers.elements(0).iterator(); // in the order of the names
    Element next = found.hasNext() ? found.next() : null;
    ReplyValue[] replies = new ReplyValue[names.size()];
    for (int i = 0; i < replies.length; i++) {
      if (next != null && next.name().equals(names.get(i))) {
        replies[i] = reply.apply(Optional.of(next.value()));
        next = found.hasNext() ? found.next() : null;
      } else {
        replies[i] = reply.apply(Optional.empty());
      }
    }
    return ReplyValue.array(replies);
  }

  /** Looks up the second argument. */
  public Planner one(Function<Optional<Bytes>, ReplyValue> reply) {
    Function<StepAnswers, ReplyValue> ofFirst =
        answers -> {
          List<Element> found = answers.elements(0);
          return reply.apply(
              found.isEmpty() ? Optional.empty() : Optional.of(found.getFirst().value()));
        };
    return in -> query(in, new ElementQuery.Named(List.of(in.argument(2))), ofFirst);
  }
}
