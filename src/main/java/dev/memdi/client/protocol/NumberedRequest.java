package dev.memdi.client.protocol;

import dev.memdi.api.Request;
import dev.memdi.api.WriteNumber;
import dev.memdi.api.codec.ByteReader;
import dev.memdi.api.codec.ByteWriter;
import dev.memdi.api.codec.MalformedBytesException;

/**
 * A write that its client may also send to other nodes. It is done once.
 *
 * @param asked with the {@linkplain Request#number number} of the write
 * @param ticket the session of that number
 */
public record NumberedRequest(ClientRequest asked, SessionTicket ticket) implements ClientMessage {
  static final int KIND = 4;

  @Override
  public long sequence() {
    return asked.sequence();
  }

  @Override
  public String keyspace() {
    return asked.keyspace();
  }

  @Override
  public int shard() {
    return asked.shard();
  }

  @Override
  public void write(ByteWriter out) {
    WriteNumber number = asked.request().number().orElseThrow();
    out.putByte(KIND);
    ticket.write(out);
    out.putVarint(number.floor());
    out.putVarint(number.sequence() - number.floor());
    asked.writeContent(out);
  }

  static NumberedRequest read(ByteReader in) {
    SessionTicket ticket = SessionTicket.read(in);
    long floor = in.takeUpTo(WriteNumber.MOST, "a floor");
    long sequence = floor + in.takeUpTo(WriteNumber.MOST, "a number");
    ClientRequest asked = ClientRequest.read(in);
    try {
      WriteNumber number = new WriteNumber(ticket.session(), sequence, floor);
      return new NumberedRequest(
          new ClientRequest(
              asked.sequence(), asked.keyspace(), asked.shard(), asked.request().with(number)),
          ticket);
    } catch (IllegalArgumentException e) {
      throw new MalformedBytesException(String.valueOf(e.getMessage()));
    }
  }
}
