package dev.memdi.admin.json;

import dev.memdi.admin.json.RecordJson.OmitIfEmpty;
import dev.memdi.api.ClusterOperation;
import java.time.Instant;
import java.util.List;

/**
 * The response of {@code GET /cluster/operations}. The next page starts at revision {@code next}.
 */
public record OperationsJson(List<Operation> operations, long next) {
  public static OperationsJson of(List<ClusterOperation> operations, long from) {
    long next = operations.isEmpty() ? from : operations.getLast().revision().index() + 1;
    return new OperationsJson(operations.stream().map(Operation::of).toList(), next);
  }

  public record Operation(
      long revision,
      String at,
      String node,
      @OmitIfEmpty String user,
      String action,
      String target) {
    static Operation of(ClusterOperation done) {
      String at = Instant.ofEpochMilli(done.epochMillis()).toString();
      return new Operation(
          done.revision().index(), at, done.node(), done.user(), done.action(), done.target());
    }
  }
}
