package dev.memdi.pekko;

import dev.memdi.api.Bytes;
import dev.memdi.api.ReplyValue;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;
import scala.jdk.javaapi.CollectionConverters;

/** Runs Redis commands for the plugins of Pekko Persistence. */
interface StoreCommands {
  /** A script has ended with that error. */
  final class CommandFailedException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    CommandFailedException(String line) {
      super(line);
    }
  }

  /** The stage fails if the command does, also for the error of a script. */
  CompletionStage<ReplyValue> run(List<Bytes> command);

  /** Each argument is bytes, text or a number, or a collection or an array of these. */
  default CompletionStage<ReplyValue> call(Object... arguments) {
    return run(words(arguments));
  }

  static List<Bytes> words(Object... arguments) {
    List<Bytes> command = new ArrayList<>();
    add(arguments, command);
    return command;
  }

  private static void add(Object argument, List<Bytes> command) {
    switch (argument) {
      case Bytes bytes -> command.add(bytes);
      case byte[] array -> command.add(Bytes.wrap(array.clone()));
      case ByteString bytes -> command.add(Bytes.wrap(bytes.toArray()));
      case Collection<?> several -> several.forEach(each -> add(each, command));
      case Object[] several -> add(Arrays.asList(several), command);
      case scala.collection.Seq<?> several -> add(CollectionConverters.asJava(several), command);
      case scala.collection.Set<?> several -> add(CollectionConverters.asJava(several), command);
      default -> {
        if (argument instanceof Map
            || argument instanceof scala.collection.Map
            || argument.getClass().isArray()) {
          throw new IllegalArgumentException(
              "a %s is no argument of a command: pass a list of its values, or bytes"
                  .formatted(argument.getClass().getTypeName()));
        }
        command.add(Bytes.utf8(argument.toString()));
      }
    }
  }

  static List<ReplyValue> items(ReplyValue reply) {
    return reply instanceof ReplyValue.Aggregate all ? all.items() : List.of();
  }

  static Bytes bytes(ReplyValue reply) {
    return ((ReplyValue.Bulk) reply).bytes();
  }
}
