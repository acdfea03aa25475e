package dev.memdi.raft;

import dev.memdi.api.Answers;
import dev.memdi.api.Outcome;
import dev.memdi.api.Result;
import dev.memdi.api.SizeEstimate;
import dev.memdi.raft.core.Message;
import dev.memdi.raft.core.log.Entry;

/** Estimates the size of a message on the wire, in bytes. Large messages take another route. */
final class MessageSize {
  private static final int SMALL = 128;

  private MessageSize() {}

  static int of(Message message) {
    return switch (message) {
      case Message.Append append -> SMALL + (int) Entry.totalBytes(append.entries());
      case Message.SnapshotChunk chunk -> SMALL + chunk.bytes().length();
      case Message.Offer _, Message.ToLeader _, Message.AskCatchUpIndex _ -> SMALL;
      case Message.CatchUpIndex _, Message.SaveClaim _, Message.CampaignNow _ -> SMALL;
    };
  }

  static int of(Answers answers) {
    int bytes = SMALL;
    for (Answers.Answer answer : answers.answers()) {
      bytes += 24 + (answer.outcome() instanceof Outcome.Done done ? of(done.result()) : SMALL);
    }
    return bytes;
  }

  private static int of(Result result) {
    return switch (result) {
      case Result.Found found -> 24 + found.value().length();
      case Result.Updated updated -> 24 + updated.value().length();
      case Result.Many many -> many.results().stream().mapToInt(MessageSize::of).sum();
      case Result.Page page ->
          page.entries().stream()
              .mapToInt(e -> 32 + e.key().bytes().length() + e.value().length())
              .sum();
      case Result.Elements found ->
          found.elements().stream()
              .mapToInt(e -> 16 + e.name().length() + e.value().length())
              .sum();
      case Result.Versions all ->
          all.context().bytes().length() + all.versions().stream().mapToInt(MessageSize::of).sum();
      case Result.Replied replied -> (int) SizeEstimate.of(replied);
      case Result.Missing missing -> 4;
      case Result.Written _, Result.Deleted _, Result.Counted _ -> 12;
      case Result.Failed failed -> SMALL;
    };
  }
}
