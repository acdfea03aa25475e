package dev.memdi.edge.grpc.admin;

import com.google.protobuf.ByteString;
import dev.memdi.api.Bytes;
import dev.memdi.api.Element;
import dev.memdi.api.Result;
import dev.memdi.api.codec.CollectionPart;
import dev.memdi.edge.grpc.data.ResultMessages;
import dev.memdi.grpc.v1.SnapshotResponse;
import dev.memdi.grpc.v1.SnapshotResponse.Head;
import dev.memdi.grpc.v1.SnapshotResponse.Item;
import dev.memdi.routing.ShardCopy;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts a page of a snapshot to responses that every client accepts. They share its bytes. */
final class SnapshotMessages {
  /**
   * The maximum number of bytes of name and value in an item. A response is full at this size, too.
   */
  static final int PIECE = 256 * 1024;

  private final long revision;
  private final List<SnapshotResponse> responses = new ArrayList<>();
  private final List<Item> items = new ArrayList<>();
  private int bytes;
  private @Nullable Head head; // of the next item

  private SnapshotMessages(long revision) {
    this.revision = revision;
  }

  /** The last page has at least one response, so that an empty shard reports its revision. */
  static List<SnapshotResponse> of(long revision, ShardCopy.Next.Page page) {
    SnapshotMessages messages = new SnapshotMessages(revision);
    page.entries().forEach(page.collections() ? messages::addCollection : messages::addValue);
    if (!messages.items.isEmpty() || (page.last() && messages.responses.isEmpty())) {
      messages.flush();
    }
    return messages.responses;
  }

  private void addValue(Result.Entry entry) {
    begin(entry, SnapshotResponse.Type.TYPE_VALUE);
    add(0, new Element(Bytes.EMPTY, entry.value()));
  }

  private void addCollection(Result.Entry entry) {
    CollectionPart part = CollectionPart.of(entry.value());
    if (part.first()) {
      begin(entry, SnapshotResponse.Type.valueOf("TYPE_" + part.type().name()));
    }
    part.elements().forEach(element -> add(part.part(), element));
  }

  private void begin(Result.Entry entry, SnapshotResponse.Type type) {
    Head.Builder next =
        Head.newBuilder()
            .setKey(ResultMessages.bytes(entry.key().bytes()))
            .setType(type)
            .setRevision(entry.revision().index());
    entry.ttl().ifPresent(ttl -> next.setTtl(ResultMessages.duration(ttl)));
    head = next.build();
  }

  private void add(int part, Element element) {
    ByteString name = ResultMessages.bytes(element.name());
    ByteString value = ResultMessages.bytes(element.value());
    do {
      int ofName = Math.min(name.size(), PIECE);
      int ofValue = Math.min(value.size(), PIECE - ofName);
      Item.Builder item =
          Item.newBuilder()
              .setPart(part)
              .setName(name.substring(0, ofName))
              .setValue(value.substring(0, ofValue));
      name = name.substring(ofName);
      value = value.substring(ofValue);
      if (head != null) {
        item.setHead(head);
        head = null;
      }
      items.add(item.setMore(!name.isEmpty() || !value.isEmpty()).build());
      bytes += items.getLast().getSerializedSize() + 4; // with its tag and length
      if (bytes >= PIECE) {
        flush();
      }
    } while (!name.isEmpty() || !value.isEmpty());
  }

  private void flush() {
    responses.add(SnapshotResponse.newBuilder().setRevision(revision).addAllItems(items).build());
    items.clear();
    bytes = 0;
  }
}
