package dev.memdi.config;

/** A setting that is either a size or a percentage. The other one is 0. */
public record SizeOrShare(long bytes, double percent) {
  public long of(long whole) {
    return bytes + (long) (whole * (percent / 100));
  }
}
