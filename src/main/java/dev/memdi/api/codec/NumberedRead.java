package dev.memdi.api.codec;

import dev.memdi.api.Operation;
import dev.memdi.api.OperationSize;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A read with the number {@code sequence} that its edge gave it. */
public record NumberedRead(long sequence, Operation.Read read, @Nullable ControlRequest control) {
  public NumberedRead(long sequence, Operation.Read read) {
    this(sequence, read, null);
  }

  public static int sizeOf(List<NumberedRead> reads) {
    int sum = 0;
    for (NumberedRead each : reads) {
      sum += OperationSize.of(each.read);
    }
    return sum;
  }
}
