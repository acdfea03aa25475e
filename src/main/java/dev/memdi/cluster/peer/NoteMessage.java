package dev.memdi.cluster.peer;

import dev.memdi.api.Bytes;
import dev.memdi.api.NodeId;
import java.util.List;

/** A message between the {@link Peers} of two nodes. {@link PeerSerializer} has its codec. */
public sealed interface NoteMessage {
  NodeId from();

  /** The incarnation of the receiver. A restarted node ignores what was sent to its predecessor. */
  long to();

  int sizeEstimate();

  /**
   * The next notes of a sender.
   *
   * @param address where the sender gets the acknowledgement
   * @param sequence is higher than that of each earlier batch of the sender
   * @param isFirst whether the sender has had no acknowledgement since it learnt of the receiver
   */
  record Notes(
      NodeId from, long to, String address, long sequence, boolean isFirst, List<PeerNote> notes)
      implements NoteMessage {
    @Override
    public int sizeEstimate() {
      return 256 + notes.stream().mapToInt(PeerNote::size).sum();
    }
  }

  /** The services have handled a batch. {@code answer} is that to its last note. */
  record Handled(NodeId from, long to, long sequence, Bytes answer) implements NoteMessage {
    @Override
    public int sizeEstimate() {
      return 256 + answer.length();
    }
  }
}
