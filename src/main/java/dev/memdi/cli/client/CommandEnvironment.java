package dev.memdi.cli.client;

import dev.memdi.cli.terminal.StandardStreams;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The environment variables and streams of a command. They are those of the process, unless a
 * parent command implements this interface, as {@code memdi cli} does.
 */
public interface CommandEnvironment {
  Map<String, String> variables();

  default StandardStreams streams() {
    return StandardStreams.ofProcess();
  }

  static CommandEnvironment of(@Nullable CommandSpec command) {
    if (command == null) {
      return System::getenv;
    }
    return command.userObject() instanceof CommandEnvironment own ? own : of(command.parent());
  }
}
