package dev.memdi.api.codec;

/** A serializer whose callers can take a large message in pieces, without a copy of the whole. */
public interface FrameSerializer {
  FrameWriter frame(Object message);
}
