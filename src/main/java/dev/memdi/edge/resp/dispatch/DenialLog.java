package dev.memdi.edge.resp.dispatch;

import dev.memdi.access.AuditLog;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The entries of {@code ACL LOG}: the latest denials at this node since the last reset.
 * Thread-safe.
 */
public final class DenialLog {
  private final AuditLog audit;
  private volatile AuditLog.@Nullable Entry forgotten; // this entry and all before it

  public DenialLog(AuditLog audit) {
    this.audit = audit;
  }

  /** The newest first. */
  @SuppressWarnings("ReferenceEquality") // two equal entries may follow each other
  public List<AuditLog.Entry> entries() {
    AuditLog.Entry last = forgotten;
    return audit.denials().stream().takeWhile(entry -> entry != last).toList();
  }

  public void reset() {
    List<AuditLog.Entry> all = audit.denials();
    forgotten = all.isEmpty() ? null : all.getFirst();
  }
}
