package dev.memdi.cluster.peer;

import dev.memdi.api.NodeId;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.cluster.transport.ActorMessageSerializer;
import java.io.NotSerializableException;
import java.util.List;

/** Serializes {@link PeerMessage}s. Registered in {@code reference.conf}. */
public final class PeerSerializer extends ActorMessageSerializer<PeerMessage> {
  public static final int IDENTIFIER = 4126;

  private static final String NOTES = "n1";
  private static final String HANDLED = "h1";
  private static final List<Note.Topic> TOPICS = List.of(Note.Topic.values());

  public PeerSerializer() {
    super(IDENTIFIER, PeerMessage.class, "message between peers");
  }

  @Override
  protected String nameOf(PeerMessage message) {
    return message instanceof PeerMessage.Notes ? NOTES : HANDLED;
  }

  @Override
  protected void write(PeerMessage message, ByteWriter out) {
    out.putText(message.from().name());
    out.putLong(message.from().incarnation());
    out.putLong(message.to());
    switch (message) {
      case PeerMessage.Notes batch -> {
        out.putText(batch.address());
        out.putVarint(batch.sequence());
        out.putBoolean(batch.isFirst());
        out.putVarint(batch.notes().size());
        for (Note note : batch.notes()) {
          out.putByte(TOPICS.indexOf(note.topic()));
          out.putByte(note.kind());
          out.putSigned(note.number());
          out.putBytes(note.name());
          out.putBytes(note.body());
        }
      }
      case PeerMessage.Handled handled -> {
        out.putVarint(handled.sequence());
        out.putBytes(handled.answer());
      }
    }
  }

  @Override
  protected PeerMessage read(String name, ByteReader in) throws NotSerializableException {
    if (!name.equals(NOTES) && !name.equals(HANDLED)) {
      throw unknown(name);
    }
    NodeId from = new NodeId(in.takeText(), in.takeLong());
    long to = in.takeLong();
    return name.equals(HANDLED)
        ? new PeerMessage.Handled(from, to, in.takeVarint(), in.takeBytes())
        : new PeerMessage.Notes(
            from,
            to,
            in.takeText(),
            in.takeVarint(),
            in.takeBoolean(),
            in.takeList("notes", () -> note(in)));
  }

  /** A topic of a later version has no effect here. */
  private static Note note(ByteReader in) {
    int topic = in.takeByte();
    return new Note(
        topic < TOPICS.size() ? TOPICS.get(topic) : Note.Topic.PROBE,
        in.takeByte(),
        in.takeSigned(),
        in.takeBytes(),
        in.takeBytes());
  }
}
