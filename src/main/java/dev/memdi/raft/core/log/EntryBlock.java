package dev.memdi.raft.core.log;

import dev.memdi.api.Burst;
import dev.memdi.api.Bytes;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Some consecutive entries in a compact form: a few arrays instead of half a dozen objects per
 * entry. Most of these entries live for minutes and are rarely read. The objects are created again
 * when they are.
 *
 * <pre>
 * entries   terms  firsts  stamps  bytesUpTo      entry i has the bursts burstsBefore[i] to
 *                    │                            burstsBefore[i + 1]; or it is stored unchanged
 * bursts    counts  ends                          in whole[i]
 *                    │
 * data      ─────────┴──────────────
 * </pre>
 */
final class EntryBlock {
  /** A larger payload is stored unchanged: packing it would save little and copy much. */
  private static final int MAX_PACKED = 4 << 10;

  private final long[] terms;
  private final long[] firsts;
  private final long[] stamps;
  private final long[] bytesUpTo;
  private final long last;
  private final int[] burstsBefore;
  private final int[] counts;
  private final int[] ends;
  private final byte[] data;
  private final @Nullable Payload[] whole;

  /**
   * @param entries at least one entry, each of which follows the one before
   */
  EntryBlock(List<Entry> entries) {
    int size = entries.size();
    terms = new long[size];
    firsts = new long[size];
    stamps = new long[size];
    bytesUpTo = new long[size];
    last = entries.getLast().last();
    burstsBefore = new int[size + 1];
    whole = new @Nullable Payload[size];
    List<Burst> bursts = new ArrayList<>();
    long bytes = 0;
    for (int i = 0; i < size; i++) {
      Entry entry = entries.get(i);
      terms[i] = entry.term();
      firsts[i] = entry.first();
      stamps[i] = entry.stamp();
      bytes += entry.bytes();
      bytesUpTo[i] = bytes;
      if (entry.payload() instanceof Payload.Commands commands && commands.bytes() <= MAX_PACKED) {
        bursts.addAll(commands.bursts());
      } else {
        whole[i] = entry.payload();
      }
      burstsBefore[i + 1] = bursts.size();
    }
    counts = new int[bursts.size()];
    ends = new int[bursts.size()];
    data = packed(bursts);
  }

  private byte[] packed(List<Burst> bursts) {
    int end = 0;
    for (int i = 0; i < bursts.size(); i++) {
      counts[i] = bursts.get(i).count();
      end += bursts.get(i).size();
      ends[i] = end;
    }
    byte[] all = new byte[end];
    for (int i = 0; i < bursts.size(); i++) {
      byte[] bytes = bursts.get(i).bytes().array();
      System.arraycopy(bytes, 0, all, ends[i] - bytes.length, bytes.length);
    }
    return all;
  }

  int size() {
    return terms.length;
  }

  long first() {
    return firsts[0];
  }

  EntryRun.Head head(int position) {
    long end = position + 1 < size() ? firsts[position + 1] - 1 : last;
    return new EntryRun.Head(terms[position], firsts[position], end, stamps[position]);
  }

  /** The size of the entries before {@code position}, in bytes. The position may be the size. */
  long bytesBefore(int position) {
    return position == 0 ? 0 : bytesUpTo[position - 1];
  }

  Payload.@Nullable Reconfigure reconfiguration(int position) {
    return whole[position] instanceof Payload.Reconfigure change ? change : null;
  }

  /** The position of the entry that covers {@code index}. There must be one. */
  int covering(long index) {
    int found = Arrays.binarySearch(firsts, index);
    return found >= 0 ? found : -found - 2;
  }

  Entry get(int position) {
    Payload kept = whole[position];
    return new Entry(
        terms[position],
        firsts[position],
        stamps[position],
        kept != null ? kept : new Payload.Commands(bursts(position)));
  }

  private List<Burst> bursts(int position) {
    List<Burst> bursts = new ArrayList<>();
    for (int i = burstsBefore[position]; i < burstsBefore[position + 1]; i++) {
      byte[] bytes = Arrays.copyOfRange(data, i == 0 ? 0 : ends[i - 1], ends[i]);
      bursts.add(new Burst(counts[i], Bytes.wrap(bytes)));
    }
    return bursts;
  }

  /** The entries from {@code from} (inclusive) to {@code to} (exclusive). */
  List<Entry> entries(int from, int to) {
    List<Entry> entries = new ArrayList<>(to - from);
    for (int position = from; position < to; position++) {
      entries.add(get(position));
    }
    return entries;
  }
}
