package dev.memdi.script;

import dev.memdi.api.Bytes;
import dev.memdi.api.ElementSlice;
import dev.memdi.api.PackedReplies;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Doubles;
import dev.memdi.lua.LuaState;
import dev.memdi.lua.LuaTable;
import dev.memdi.lua.LuaValues;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Converts the replies of commands to values of Lua, as one version of the protocol has them. */
record CommandValues(LuaState lua, boolean isResp3) {
  @Nullable Object of(ReplyValue reply) {
    lua.allocateValues(1);
    return switch (reply) {
      case ReplyValue.Bulk(Bytes bytes) -> string(bytes);
      case ReplyValue.Int(long number) -> (double) number;
      case ReplyValue.Simple(String line) -> field("ok", string(Bytes.utf8(line)));
      case ReplyValue.Failure(String line) -> field("err", string(Bytes.utf8(line)));
      case ReplyValue.Null _ -> isResp3 ? null : false;
      case ReplyValue.Bool(boolean flag) -> isResp3 ? flag : of(ReplyValue.flag(flag));
      case ReplyValue.Real(Bytes text) ->
          isResp3 ? field("double", Doubles.parse(text)) : string(text);
      case ReplyValue.BigNumber(Bytes digits) ->
          isResp3 ? field("big_number", string(digits)) : string(digits);
      case ReplyValue.Verbatim(Bytes format, Bytes text) when isResp3 -> {
        LuaTable parts = field("string", string(text));
        parts.set("format", string(format));
        yield field("verbatim_string", parts);
      }
      case ReplyValue.Verbatim(_, Bytes text) -> string(text);
      case ReplyValue.Blocked blocked -> of(blocked.otherwise());
      case ReplyValue.Aggregate all -> aggregate(all);
    };
  }

  private LuaTable aggregate(ReplyValue.Aggregate all) {
    ReplyValue.Shape shape = all.shape();
    if (shape == (isResp3 ? ReplyValue.Shape.PAIRS : ReplyValue.Shape.MAP_OF_PAIRS)) {
      return array(all.elements());
    } else if (!isResp3 || shape == ReplyValue.Shape.ARRAY) {
      return array(all.items());
    }
    List<ReplyValue> items = all.items();
    LuaTable table = lua.newTable();
    for (int i = 0; i < items.size(); i += shape.hasPairs() ? 2 : 1) {
      table.set(of(items.get(i)), shape.hasPairs() ? of(items.get(i + 1)) : true);
    }
    return field(shape.hasPairs() ? "map" : "set", table);
  }

  LuaTable array(List<ReplyValue> items) {
    LuaTable table = lua.newTable(items.size(), 0);
    ElementSlice slice = new ElementSlice();
    for (int i = 0; i < items.size(); i++) {
      table.set(i + 1, PackedReplies.findBulk(items, i, slice) ? string(slice) : of(items.get(i)));
    }
    return table;
  }

  LuaTable field(String name, @Nullable Object value) {
    LuaTable table = lua.newTable(0, 1);
    table.set(name, value);
    return table;
  }

  private String string(ElementSlice slice) {
    int length = slice.valueTo() - slice.valueFrom();
    lua.allocateString(length);
    return new String(slice.valueArray(), slice.valueFrom(), length, StandardCharsets.ISO_8859_1);
  }

  private String string(Bytes bytes) {
    lua.allocateString(bytes.length());
    return LuaValues.text(bytes.array());
  }
}
