package dev.memdi.client.protocol;

import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;
import java.util.ArrayList;
import java.util.List;

/** A message from a client to a node. The {@link NodeAnswer} echoes its sequence number. */
public sealed interface ClientMessage
    permits ClientRequest, NumberedRequest, ChangesRequest, QuorumReadRequest {
  /** A client joins messages up to 64 KiB, which are far fewer. */
  int MAX_MESSAGES = 16_384;

  long sequence();

  String keyspace();

  /**
   * The shard for which the client has chosen this node; {@link ClientRequest#ANY} if any node will
   * do.
   */
  int shard();

  void write(ByteWriter out);

  /** Reads messages up to the end. Throws {@link MalformedBytesException} if one is malformed. */
  static List<ClientMessage> readAll(ByteReader in) {
    List<ClientMessage> messages = new ArrayList<>();
    while (in.remaining() > 0) {
      if (messages.size() == MAX_MESSAGES) {
        throw new MalformedBytesException(
            "a command may have at most %d requests".formatted(MAX_MESSAGES));
      }
      int kind = in.takeByte();
      messages.add(
          switch (kind) {
            case ClientRequest.KIND -> ClientRequest.read(in);
            case ChangesRequest.KIND_OF_KEY, ChangesRequest.KIND_OF_GENERATION ->
                ChangesRequest.read(in, kind);
            case NumberedRequest.KIND -> NumberedRequest.read(in);
            case QuorumReadRequest.KIND -> QuorumReadRequest.read(in);
            default -> throw new MalformedBytesException("unknown kind of request " + kind);
          });
    }
    return messages;
  }

  /** Reads only the sequence number of the next message. */
  static long readSequence(ByteReader in) {
    if (in.takeByte() == NumberedRequest.KIND) {
      SessionTicket.read(in);
      in.takeVarint(); // the floor
      in.takeVarint(); // the number of the write
    }
    return in.takeVarint();
  }
}
