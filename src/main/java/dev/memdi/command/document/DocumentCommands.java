package dev.memdi.command.document;

import static dev.memdi.command.DataCommand.read;
import static dev.memdi.command.DataCommand.update;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import dev.memdi.command.Arguments;
import dev.memdi.command.DataCommand;
import dev.memdi.command.KeySpec;
import dev.memdi.command.Keys;
import dev.memdi.document.DocumentException;
import dev.memdi.document.JsonPath;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The table of the {@code JSON.*} commands. */
public final class DocumentCommands {
  private record WithResp3(DataCommand.Action action, UnaryOperator<ReplyValue> converter)
      implements DataCommand.DiffersInResp3 {
    @Override
    public ReplyValue run(Arguments in, Keys keys) {
      return action.run(in, keys);
    }

    @Override
    public ReplyValue inResp3(List<Bytes> arguments, ReplyValue reply) {
      return converter.apply(reply);
    }
  }

  private final PieceLayout layout;

  private DocumentCommands(PieceLayout layout) {
    this.layout = layout;
  }

  public static List<DataCommand> rows() {
    return rows(PieceLayout.STANDARD);
  }

  static List<DataCommand> rows(PieceLayout layout) {
    DocumentCommands table = new DocumentCommands(layout);
    List<DataCommand> rows = new ArrayList<>(table.reads());
    rows.addAll(table.writes());
    return rows;
  }

  private List<DataCommand> reads() {
    var type = new WithResp3(of(DocumentReads::type), reply -> ReplyValue.array(reply));
    return List.of(
        read("json.get", -2, of(DocumentReads::get), "Returns values of a JSON document"),
        read("json.mget", -3, of(DocumentReads::getMany), "Returns values of several documents")
            .keys(KeySpec.range(1, -2, 1, KeySpec.Access.READ)),
        read("json.type", -2, type, "Returns the types of JSON values"),
        read("json.strlen", -2, of(DocumentReads::stringLength), "Counts the bytes of strings"),
        read("json.objkeys", -2, of(DocumentReads::names), "Lists the names in objects"),
        read("json.objlen", -2, of(DocumentReads::objectSize), "Counts the members of objects"),
        read("json.arrlen", -2, of(DocumentReads::arraySize), "Counts the elements of arrays"),
        read("json.arrindex", -4, of(DocumentArrays::indexOf), "Finds a value in arrays"));
  }

  private List<DataCommand> writes() {
    return List.of(
        write("json.set", -4, of(DocumentWrites::set), "Sets a JSON document or values in it")
            .denyOom(),
        write("json.mset", -4, of(DocumentWrites::setMany), "Sets values in several documents")
            .keys(new KeySpec(1, -1, 3, false, DocumentCommands::keysOfTriples))
            .denyOom(),
        write("json.merge", 4, of(DocumentWrites::merge), "Applies a JSON merge patch").denyOom(),
        write("json.del", -2, of(DocumentWrites::delete), "Deletes a document or values in it"),
        write("json.forget", -2, of(DocumentWrites::delete), "Deletes a document or values in it"),
        write("json.clear", -2, of(DocumentWrites::clear), "Empties containers and zeroes numbers"),
        update("json.toggle", -2, of(DocumentScalars::toggle), "Negates booleans").denyOom(),
        update("json.numincrby", 4, arithmetic(false), "Adds to numbers").denyOom(),
        update("json.nummultby", 4, arithmetic(true), "Multiplies numbers").denyOom(),
        write("json.strappend", -3, of(DocumentScalars::append), "Appends to strings").denyOom(),
        write("json.arrappend", -4, of(DocumentArrays::append), "Appends to arrays").denyOom(),
        write("json.arrinsert", -5, of(DocumentArrays::insert), "Inserts into arrays").denyOom(),
        update("json.arrpop", -2, of(DocumentArrays::pop), "Takes an element out of arrays"),
        write("json.arrtrim", 5, of(DocumentArrays::trim), "Trims arrays to a range"));
  }

  private static DataCommand write(
      String name, int arity, DataCommand.Action action, String summary) {
    return DataCommand.write(name, arity, action, summary)
        .keys(KeySpec.written(arguments -> revealsValues(arguments, 1)));
  }

  private static List<KeySpec.Use> keysOfTriples(List<Bytes> arguments) {
    List<KeySpec.Use> uses = new ArrayList<>();
    for (int at = 1; at < arguments.size(); at += 3) {
      boolean reads = revealsValues(arguments, at);
      uses.add(new KeySpec.Use(at, reads ? KeySpec.Access.READ_WRITE : KeySpec.Access.WRITE));
    }
    return uses;
  }

  /** A reply shows whether the path behind a key has matched, so a filter can probe values. */
  private static boolean revealsValues(List<Bytes> arguments, int key) {
    return key + 1 < arguments.size() && JsonPath.hasFilter(arguments.get(key + 1));
  }

  private DataCommand.Action arithmetic(boolean multiplies) {
    return new WithResp3(
        of(call -> DocumentScalars.calculate(call, multiplies)), DocumentScalars::asNumbers);
  }

  private DataCommand.Action of(Function<DocumentCall, ReplyValue> command) {
    return (in, keys) -> {
      try {
        return command.apply(new DocumentCall(in, keys, layout));
      } catch (DocumentException invalid) {
        throw DocumentCall.errorOf(invalid);
      }
    };
  }
}
