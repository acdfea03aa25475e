package dev.memdi.edge.resp.command.memdi;

import dev.memdi.api.Changes;
import dev.memdi.api.Keyspace;
import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ChangesAnswer;
import dev.memdi.client.protocol.ChangesQuestion;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.ClientQuestion;
import dev.memdi.client.protocol.NodeAnswer;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.PushedAnswers;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.List;
import java.util.Optional;

/** Answers the questions of Java clients that watch keys. */
final class ChangesReader {
  /** What a question takes until it has an answer. */
  private static final int OPEN = 512;

  private ChangesReader() {}

  static void answer(Call call, ClientQuestion asked) {
    PushedAnswers answers = call.client().answers();
    Optional<GuardedRouter> router = call.client().node().router(asked.keyspace());
    Optional<Refusal> refusal =
        router.isEmpty()
            ? Optional.of(Refusal.Invalid.noKeyspace(asked.keyspace()))
            : refuse(call, router.get(), asked.question());
    answers.owe();
    answers
        .requests()
        .add(() -> {
          long reserved = answers.begin(OPEN + asked.question().prefix().length(), false);
          if (refusal.isPresent()) {
            Outcome refused = new Outcome.Refused(refusal.get());
            answers.end(reserved, false, new ClientAnswer(asked.sequence(), false, refused));
          } else {
            answers.waive();
            ask(call, router.orElseThrow(), asked, reserved);
          }
        });
  }

  private static Optional<Refusal> refuse(
      Call call, GuardedRouter router, ChangesQuestion question) {
    Keyspace keyspace = router.keyspace();
    boolean isOther =
        question.number() != ChangesQuestion.UNKNOWN
            && question.number() != keyspace.first() + question.shard();
    if (isOther || question.shard() >= keyspace.shards()) {
      return Optional.of(Refusal.Invalid.otherKeyspace(keyspace.name(), keyspace.shards()));
    }
    int longest = call.backend().settings().limits().key();
    int length = question.prefix().length();
    return length > longest
        ? Optional.of(new Refusal.TooLarge("the prefix", length, longest))
        : router.refuseAll(question.prefix());
  }

  private static void ask(Call call, GuardedRouter router, ClientQuestion asked, long reserved) {
    PushedAnswers answers = call.client().answers();
    ChangesQuestion question = asked.question();
    int number = router.keyspace().first() + question.shard();
    router.changes(
        question.shard(),
        question.prefix(),
        question.from(),
        changes -> {
          boolean hasRoom = answers.hasRoom();
          Changes now = hasRoom ? changes.ofValues() : later(question);
          NodeAnswer answer =
              new ChangesAnswer(
                  asked.sequence(),
                  MemdiCommands.isMoved(call, router, asked),
                  now.ofShard(number));
          answers.owe();
          answers.end(reserved, false, answer);
        });
  }

  /** Lets the client ask again; it is answered when it has read what it has asked for before. */
  private static Changes later(ChangesQuestion question) {
    return new Changes(question.shard(), question.from(), question.from(), false, List.of());
  }
}
