package dev.memdi.cluster.peer;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import java.io.NotSerializableException;
import java.util.List;

/** Serializes {@link NoteMessage}s. Registered in {@code reference.conf}. */
public final class PeerSerializer extends ActorMessageSerializer<NoteMessage> {
  public static final int IDENTIFIER = 4126;

  private static final String NOTES = "n1";
  private static final String HANDLED = "h1";
  private static final List<PeerNote.Topic> TOPICS = List.of(PeerNote.Topic.values());

  public PeerSerializer() {
    super(IDENTIFIER, NoteMessage.class, "message between peers");
  }

  @Override
  protected String nameOf(NoteMessage message) {
    return message instanceof NoteMessage.Notes ? NOTES : HANDLED;
  }

  @Override
  protected void write(NoteMessage message, ByteWriter out) {
    out.putNodeId(message.from());
    out.putLong(message.to());
    switch (message) {
      case NoteMessage.Notes batch -> {
        out.putText(batch.address());
        out.putVarint(batch.sequence());
        out.putBoolean(batch.isFirst());
        out.putVarint(batch.notes().size());
        for (PeerNote note : batch.notes()) {
          out.putByte(TOPICS.indexOf(note.topic()));
          out.putByte(note.kind());
          out.putSigned(note.number());
          out.putBytes(note.name());
          out.putBytes(note.body());
        }
      }
      case NoteMessage.Handled handled -> {
        out.putVarint(handled.sequence());
        out.putBytes(handled.answer());
      }
    }
  }

  @Override
  protected NoteMessage read(String name, ByteReader in) throws NotSerializableException {
    if (!name.equals(NOTES) && !name.equals(HANDLED)) {
      throw unknown(name);
    }
    NodeId from = new NodeId(in.takeText(), in.takeLong());
    long to = in.takeLong();
    return name.equals(HANDLED)
        ? new NoteMessage.Handled(from, to, in.takeVarint(), in.takeBytes())
        : new NoteMessage.Notes(
            from,
            to,
            in.takeText(),
            in.takeVarint(),
            in.takeBoolean(),
            in.takeList("notes", () -> note(in)));
  }

  /** A topic of a later version has no effect here. */
  private static PeerNote note(ByteReader in) {
    int topic = in.takeByte();
    return new PeerNote(
        topic < TOPICS.size() ? TOPICS.get(topic) : PeerNote.Topic.PROBE,
        in.takeByte(),
        in.takeSigned(),
        in.takeBytes(),
        in.takeBytes());
  }
}
