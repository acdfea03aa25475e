package dev.memdi.leaderless.read;

import dev.memdi.api.Key;
import dev.memdi.leaderless.message.PartitionMessage;
import java.util.List;

/** A message between the {@link DigestReads} of two nodes. */
public sealed interface DigestMessage extends DigestReads.Command {
  /** The name of the node that sends it. */
  String from();

  /** The approximate size. */
  int sizeEstimate();

  /**
   * The digest of some keys on one replica.
   *
   * @param epoch that of the replica assignment that it knows
   * @param replicaCount how many replicas it knows of
   * @param digest of all their versions
   */
  record Digest(int partition, long epoch, int replicaCount, List<Key> keys, long digest) {
    private static final int OTHER_BYTES = 24;

    public Digest {
      keys = List.copyOf(keys);
    }

    int sizeEstimate() {
      int bytes = OTHER_BYTES;
      for (Key key : keys) {
        bytes += 5 + key.bytes().length();
      }
      return bytes;
    }
  }

  /** Asks whether the receiver has the same. The answer is {@link DigestResponse}. */
  record DigestRequest(String from, long number, List<Digest> digests) implements DigestMessage {
    public DigestRequest {
      digests = List.copyOf(digests);
    }

    @Override
    public int sizeEstimate() {
      return PartitionMessage.OTHER_BYTES
          + digests.stream().mapToInt(Digest::sizeEstimate).reduce(0, Math::addExact);
    }
  }

  /**
   * @param same one answer for each digest, in their order
   */
  record DigestResponse(String from, long number, List<Boolean> same) implements DigestMessage {
    public DigestResponse {
      same = List.copyOf(same);
    }

    @Override
    public int sizeEstimate() {
      return PartitionMessage.OTHER_BYTES + same.size();
    }
  }
}
