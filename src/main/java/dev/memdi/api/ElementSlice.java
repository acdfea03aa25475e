package dev.memdi.api;

import java.util.Arrays;

/**
 * An element where it is stored. A scan moves one slice from element to element, so a visitor must
 * neither keep it nor keep or change its arrays. A range ends before its {@code to}.
 */
@Internal
public final class ElementSlice {
  private byte[] nameArray = Bytes.EMPTY.array();
  private int nameFrom;
  private int nameTo;
  private byte[] valueArray = nameArray;
  private int valueFrom;
  private int valueTo;

  public ElementSlice setName(byte[] array, int from, int to) {
    nameArray = array;
    nameFrom = from;
    nameTo = to;
    return this;
  }

  public ElementSlice setValue(byte[] array, int from, int to) {
    valueArray = array;
    valueFrom = from;
    valueTo = to;
    return this;
  }

  public byte[] nameArray() {
    return nameArray;
  }

  public int nameFrom() {
    return nameFrom;
  }

  public int nameTo() {
    return nameTo;
  }

  public byte[] valueArray() {
    return valueArray;
  }

  public int valueFrom() {
    return valueFrom;
  }

  public int valueTo() {
    return valueTo;
  }

  /** The bytes of the name and the value. */
  public long length() {
    return (long) (nameTo - nameFrom) + (valueTo - valueFrom);
  }

  public boolean hasValue(Bytes value) {
    return valueTo - valueFrom == value.length()
        && Arrays.equals(valueArray, valueFrom, valueTo, value.array(), 0, value.length());
  }

  /** A copy. */
  public Bytes name() {
    return Bytes.copyOf(nameArray, nameFrom, nameTo);
  }

  /** A copy. */
  public Bytes value() {
    return valueFrom == valueTo ? Bytes.EMPTY : Bytes.copyOf(valueArray, valueFrom, valueTo);
  }

  /** A copy. */
  public Element element() {
    return new Element(name(), value());
  }
}
