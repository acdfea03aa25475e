package shop;

/** Marks what Jackson serializes: messages between nodes, events and snapshots. */
public interface Stored {}
