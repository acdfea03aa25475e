package dev.memdi.routing.guard;

import dev.memdi.api.Bytes;
import dev.memdi.api.CollectionType;
import dev.memdi.api.ElementEdit;
import dev.memdi.api.ElementQuery;
import dev.memdi.api.Operation;
import dev.memdi.api.SetRun;
import dev.memdi.api.Step;
import dev.memdi.command.DataCommand;
import dev.memdi.command.registry.DataCommands;
import dev.memdi.command.registry.IndexCommand;
import dev.memdi.command.registry.ScriptCommand;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Maps an operation to the equivalent Redis commands. So command permissions also apply to HTTP,
 * gRPC and the Java client, whose requests name no command.
 */
final class EqualCommands {
  private EqualCommands() {}

  static Stream<String> of(Operation operation) {
    return switch (operation) {
      case Operation.Get _, Operation.GetVersions _ -> Stream.of("get");
      case Operation.GetMany _ -> Stream.of("mget");
      case Operation.Contains _ -> Stream.of("exists");
      case Operation.Scan _ -> Stream.of("scan", "get");
      case Operation.Names _ -> Stream.of("scan");
      case Operation.Count _ -> Stream.of("dbsize");
      case Operation.Elements read -> Stream.of(of(read.type(), read.query()));
      case Operation.UnchangedSince _ -> Stream.of("watch");
      case Operation.Call call -> ofArguments(call.call().words());
      case Operation.Set _, SetRun _ -> Stream.of("set");
      case Operation.SetMany _ -> Stream.of("mset");
      case Operation.Delete _ -> Stream.of("del");
      case Operation.Increment _ -> Stream.of("incrby");
      case Operation.Append _ -> Stream.of("append");
      case Operation.ReadEach each -> each.reads().stream().flatMap(EqualCommands::of);
      case Operation.Batch batch -> batch.changes().stream().flatMap(EqualCommands::of);
      case Operation.Steps steps -> steps.steps().stream().flatMap(EqualCommands::of);
      case Operation.Exec exec -> of(exec.steps());
      case Operation.Coordination _, Operation.Fetch _ -> Stream.of("sync");
    };
  }

  private static Stream<String> of(Step step) {
    return switch (step) {
      case Step.Call call -> ofArguments(call.call().words());
      case Step.Script script ->
          Stream.of(
              ScriptCommand.plainOf(script)
                  .or(() -> ScriptCommand.of(script.words()).map(ScriptCommand::word))
                  .or(() -> IndexCommand.of(script.words()).map(IndexCommand::publicWord))
                  .orElse("eval"));
      case Step.Look _ -> Stream.of("get");
      case Step.Peek _ -> Stream.of("exists");
      case Step.Make make -> of(make.change());
      case Step.Inspect inspect -> of(inspect.read());
      case Step.Alter alter -> Stream.of(of(alter.type() == CollectionType.HASH, alter.edit()));
      case Step.OnStrings outer -> of(outer.step());
      case Step.AsOf outer -> of(outer.step());
      case Step.Together together -> of(together.batch());
      case Step.Retime retime -> Stream.of(retime.ttl().isPresent() ? "expire" : "persist");
      case Step.Splice _ -> Stream.of("setrange");
      case Step.AddDecimal _ -> Stream.of("incrbyfloat");
      case Step.Copy copy -> Stream.of(copy.move() ? "rename" : "copy");
    };
  }

  /** An unknown command needs no permission, since its execution fails anyway. */
  private static Stream<String> ofArguments(List<Bytes> arguments) {
    DataCommand command = arguments.isEmpty() ? null : DataCommands.find(arguments);
    return command == null ? Stream.empty() : Stream.of(command.name());
  }

  private static String of(CollectionType type, ElementQuery query) {
    boolean isHash = type == CollectionType.HASH;
    if (type.needsCommands()) {
      return type.reader().toLowerCase(Locale.ROOT);
    }
    return switch (query) {
      case ElementQuery.Size _, ElementQuery.Memory _ -> isHash ? "hlen" : "scard";
      case ElementQuery.Named _ -> isHash ? "hget" : "sismember";
      case ElementQuery.All _ -> isHash ? "hgetall" : "smembers";
      case ElementQuery.Page _ -> isHash ? "hscan" : "sscan";
      case ElementQuery.Sample _ -> isHash ? "hrandfield" : "srandmember";
    };
  }

  private static String of(boolean isHash, ElementEdit edit) {
    return switch (edit) {
      case ElementEdit.Put _ -> isHash ? "hset" : "sadd";
      case ElementEdit.Remove _ -> isHash ? "hdel" : "srem";
      case ElementEdit.Take _ -> isHash ? "hgetdel" : "spop";
      case ElementEdit.Increase _ -> "hincrby";
      case ElementEdit.IncreaseDecimal _ -> "hincrbyfloat";
      case ElementEdit.Retime _ -> "expire";
      case ElementEdit.Restore _, ElementEdit.Patch _ -> "restore";
    };
  }
}
