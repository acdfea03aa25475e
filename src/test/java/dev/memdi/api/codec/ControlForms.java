package dev.memdi.api.codec;

import dev.memdi.api.Operation;

/** The writes in which control requests reach a coordinator. */
public final class ControlForms {
  private ControlForms() {}

  public static Operation.Exec of(ControlRequest request) {
    return (Operation.Exec) ControlCodec.encode((Operation.Exec) request.emptyOperation(), request);
  }
}
