package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.NullIfEmpty;
import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.ReplicaCopy;
import dev.memdi.api.ReplicaMove;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;

/** The response of {@code GET /cluster/moves}. */
public record MovesJson(List<Move> moves) {
  public static MovesJson of(List<ReplicaMove> moves, IntFunction<String> keyspaceOf) {
    return new MovesJson(moves.stream().map(move -> Move.of(move, keyspaceOf)).toList());
  }

  public record Move(
      int shard,
      @NullIfEmpty String keyspace,
      List<String> from,
      List<String> to,
      @OmitIfEmpty Optional<Long> lag,
      @OmitIfEmpty String why,
      @OmitIfEmpty Optional<Integer> percent,
      @OmitIfEmpty Optional<Long> copied,
      @OmitIfEmpty Optional<Long> bytes,
      @OmitIfEmpty Optional<Long> bytesPerSecond,
      @OmitIfEmpty String waitsFor) {
    static Move of(ReplicaMove move, IntFunction<String> keyspaceOf) {
      return new Move(
          move.shard(),
          keyspaceOf.apply(move.shard()),
          move.from(),
          move.to(),
          move.lag(),
          move.why(),
          move.percent(),
          move.copy().map(ReplicaCopy::copied),
          move.copy().map(ReplicaCopy::bytes),
          move.copy().map(ReplicaCopy::bytesPerSecond),
          move.waitsFor());
    }
  }
}
