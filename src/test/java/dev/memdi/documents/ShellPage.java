package dev.memdi.documents;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;

/**
 * A page with examples for a shell. In a block of {@code console} commands stand behind a dollar
 * sign, and what they answer below; a block of {@code sh} has commands only. A command continues
 * over the lines that are indented by four blanks.
 */
public final class ShellPage {
  private static final String FENCE = "```";
  private static final String CONSOLE = FENCE + "console";
  private static final String SCRIPT = FENCE + "sh";
  private static final String PROMPT = "$ ";

  private ShellPage() {}

  /** What runs the commands of a page, one after the other. */
  public interface Shell {
    /**
     * @param command may have several lines; is empty where a block begins with an answer, which is
     *     then that of a command that continues
     * @param shown what the page says of it
     * @return what the page should say
     */
    String answer(String command, String shown) throws Exception;
  }

  /**
   * Runs the console's examples and compares what they answer; with {@code -Ddocs.rewrite=true}
   * writes it to the page instead.
   */
  public static void compare(Path page, Shell shell) throws Exception {
    String text = Files.readString(page);
    String now = answered(text, shell);
    if (Boolean.getBoolean("docs.rewrite")) {
      Files.writeString(page, now);
    } else {
      assertThat(text).isEqualTo(now);
    }
  }

  /** The page with the answers of now. */
  private static String answered(String page, Shell shell) throws Exception {
    List<String> out = new ArrayList<>();
    List<String> lines = page.lines().toList();
    for (int i = 0; i < lines.size(); i++) {
      out.add(lines.get(i));
      if (lines.get(i).equals(CONSOLE)) {
        List<String> block = block(lines, i);
        answer(block, shell, out);
        i += block.size();
      }
    }
    return String.join("\n", out) + "\n";
  }

  private static void answer(List<String> block, Shell shell, List<String> out) throws Exception {
    int i = 0;
    while (i < block.size()) {
      List<String> command = new ArrayList<>();
      while (i < block.size() && isOf(command, block.get(i))) {
        command.add(block.get(i++));
      }
      out.addAll(command);
      List<String> shown = new ArrayList<>();
      while (i < block.size() && !block.get(i).startsWith(PROMPT)) {
        shown.add(block.get(i++));
      }
      String typed = String.join("\n", command);
      shell
          .answer(typed.isEmpty() ? "" : typed.substring(PROMPT.length()), String.join("\n", shown))
          .lines()
          .forEach(out::add);
    }
  }

  private static boolean isOf(List<String> command, String line) {
    return command.isEmpty() ? line.startsWith(PROMPT) : line.startsWith("    ");
  }

  private static List<String> block(List<String> lines, int fence) {
    List<String> rest = lines.subList(fence + 1, lines.size());
    return rest.subList(0, rest.indexOf(FENCE));
  }

  /** Returns the text of the page's first block in that language. */
  public static String example(Path page, String language) throws IOException {
    List<String> lines = Files.readAllLines(page);
    assertThat(lines).as("the lines of %s", page).contains(FENCE + language);
    return String.join("\n", block(lines, lines.indexOf(FENCE + language))) + "\n";
  }

  /** Every command of a page, of both kinds of blocks. */
  public static List<String> commands(Path page) throws Exception {
    List<String> commands = new ArrayList<>();
    var _ =
        answered(
            Files.readString(page),
            (command, shown) -> {
              commands.add(command);
              return shown;
            });
    commands.removeIf(String::isEmpty);
    commands.addAll(scripts(page));
    return commands;
  }

  /** The commands of the blocks of {@code sh}. */
  public static List<String> scripts(Path page) throws IOException {
    List<String> commands = new ArrayList<>();
    List<String> lines = Files.readAllLines(page);
    for (int i = 0; i < lines.size(); i++) {
      if (lines.get(i).equals(SCRIPT)) {
        commands.addAll(script(block(lines, i)));
      }
    }
    return commands;
  }

  /** The commands of a script, without its comments. */
  private static List<String> script(List<String> block) {
    List<String> commands = new ArrayList<>();
    for (String line : block) {
      String command = line.replaceFirst("(^|\\s+)# .*", "");
      if (!commands.isEmpty() && line.startsWith("    ")) {
        commands.add(commands.removeLast() + "\n" + command);
      } else if (!command.isBlank()) {
        commands.add(command);
      }
    }
    return commands;
  }

  /** Runs a command that ends by itself, and tells all that it printed. */
  public static String run(String command) throws IOException, InterruptedException {
    Process shell = new ProcessBuilder("sh", "-c", command).redirectErrorStream(true).start();
    String printed = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(shell.waitFor(20, TimeUnit.SECONDS)).as(command).isTrue();
    return printed;
  }
}
