package dev.memdi.api;

import java.util.List;

/** A read with the number {@code sequence} that its edge gave it. */
@Internal
public record NumberedRead(long sequence, Operation.Read read) {
  /** Under the number of an earlier read, it tells the shard that the edge has given that up. */
  public static final Operation.Read WITHDRAWAL = new Operation.GetMany(List.of());

  public boolean isWithdrawal() {
    return read.equals(WITHDRAWAL);
  }
}
