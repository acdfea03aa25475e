package dev.memdi.edge.listen;

import dev.memdi.memory.Intake;
import dev.memdi.memory.MemoryAccount;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.channel.AdaptiveRecvByteBufAllocator;
import io.netty.channel.ChannelConfig;
import io.netty.util.UncheckedBooleanSupplier;

/**
 * Reads sockets in small pieces while the memory for requests is short. A connection can pay for a
 * read only afterwards, and Netty's usual 64 KiB for each of thousands would fill the heap.
 */
public final class PacedReads extends AdaptiveRecvByteBufAllocator {
  /** A connection that still reads after its first piece has paid in advance. */
  private static final int LATER_PIECE = 16 << 10;

  private static final int READS_PER_TURN = 16;

  private final MemoryAccount account;

  public PacedReads(MemoryAccount account) {
    this.account = account;
    var _ = maxMessagesPerRead(READS_PER_TURN);
  }

  @Override
  public ExtendedHandle newHandle() {
    return new Paced((ExtendedHandle) super.newHandle());
  }

  private final class Paced extends DelegatingHandle implements ExtendedHandle {
    private final ExtendedHandle adaptive;
    private int max;

    Paced(ExtendedHandle adaptive) {
      super(adaptive);
      this.adaptive = adaptive;
    }

    @Override
    public void reset(ChannelConfig config) {
      max = Intake.FREE;
      adaptive.reset(config);
    }

    @Override
    public ByteBuf allocate(ByteBufAllocator buffers) {
      int size = guess() > max && Intake.isShort(account) ? max : guess();
      max = LATER_PIECE;
      return buffers.ioBuffer(size);
    }

    @Override
    public boolean continueReading(UncheckedBooleanSupplier maybeMoreData) {
      return adaptive.continueReading(maybeMoreData);
    }
  }
}
