package dev.memdi.edge.resp.command.memdi;

import dev.memdi.api.Outcome;
import dev.memdi.api.Refusal;
import dev.memdi.client.protocol.ClientAnswer;
import dev.memdi.client.protocol.CopiesAnswer;
import dev.memdi.client.protocol.CopiesRequest;
import dev.memdi.edge.resp.dispatch.Call;
import dev.memdi.edge.resp.dispatch.PushedAnswers;
import dev.memdi.routing.QuorumRead;
import dev.memdi.routing.guard.GuardedRouter;
import java.util.Optional;

/** Asks the copies of a key for a Java client. */
final class CopiesReader {
  private static final int OVERHEAD = 64;

  private CopiesReader() {}

  static void answer(Call call, CopiesRequest asked) {
    PushedAnswers answers = call.client().answers();
    Optional<GuardedRouter> router = call.client().node().router(asked.keyspace());
    Optional<Refusal> refusal =
        router.isEmpty()
            ? Optional.of(Refusal.Invalid.noKeyspace(asked.keyspace()))
            : router
                .get()
                .keyspace()
                .refuseLeadersWork("a quorum read")
                .or(() -> router.get().refuseRead(asked.key()));
    answers.owe();
    answers
        .requests()
        .add(() -> {
          long reserved = answers.begin(OVERHEAD + asked.key().bytes().length(), true);
          if (refusal.isPresent()) {
            Outcome refused = new Outcome.Refused(refusal.get());
            answers.end(reserved, true, new ClientAnswer(asked.sequence(), false, refused));
          } else {
            ask(call, router.orElseThrow(), asked, reserved);
          }
        });
  }

  private static void ask(Call call, GuardedRouter router, CopiesRequest asked, long reserved) {
    call.backend()
        .topology()
        .ask(
            new QuorumRead(asked.key(), asked.all(), asked.timeout()),
            router,
            copies ->
                call.client()
                    .answers()
                    .end(
                        reserved,
                        true,
                        new CopiesAnswer(
                            asked.sequence(), MemdiCommands.isMoved(call, router, asked), copies)));
  }
}
