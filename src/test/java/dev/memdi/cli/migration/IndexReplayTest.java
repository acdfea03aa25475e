package dev.memdi.cli.migration;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.api.Step;
import dev.memdi.cli.terminal.ProgressPrinter;
import dev.memdi.client.RespReader;
import dev.memdi.rdb.Piece;
import dev.memdi.rdb.PieceCommands;
import dev.memdi.rdb.RdbKey;
import dev.memdi.search.IndexDefinition;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintWriter;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Definitions from the replies and commands of other servers, written after their manuals. */
class IndexReplayTest implements ImportTarget {
  private final List<String> received = new ArrayList<>();

  @Override
  public void changeIndex(List<Bytes> command) {
    received.add(command.stream().map(Bytes::utf8).collect(Collectors.joining(" ")));
  }

  @Override
  public void skip(String what) {
    received.add("skipped " + what);
  }

  @Override
  public void begin() {
    received.add("unexpected begin");
  }

  @Override
  public void add(Step step) {
    received.add("unexpected add");
  }

  @Override
  public void count(RdbKey key, Piece piece, boolean isFirst) {
    received.add("unexpected count");
  }

  @Override
  public void skipModuleData(String module) {
    received.add("unexpected skipModuleData");
  }

  @Override
  public void flush() {
    received.add("unexpected flush");
  }

  @Override
  public void clear(KeyScope scope) {
    received.add("unexpected clear");
  }

  @Test
  void readsTheInfoOfRedis() throws IOException {
    assertThat(
            fromInfo(
                """
                [ index_options [ NOHL ] index_definition [ key_type JSON prefixes [ ü: b: ] default_score 0.5
                default_language german language_field $.in
                score_field __score indexes_all false ] attributes [
                [ identifier $.t attribute type type TEXT WEIGHT 2 SORTABLE NOSTEM ]
                [ identifier $.g attribute g type TAG SEPARATOR '' CASESENSITIVE INDEXMISSING ]
                [ identifier $.v attribute v type VECTOR algorithm HNSW data_type FLOAT64 dim 3
                distance_metric IP M 8 ef_construction 50 ] ] num_docs 7 stopwords_list [ ] ]\
                """))
        .isEqualTo(
            IndexDefinition.parse(
                words(
                    """
                    i ON JSON PREFIX 2 ü: b: SCORE 0.5 LANGUAGE german LANGUAGE_FIELD $.in NOHL STOPWORDS 0 SCHEMA
                    $.t AS type TEXT WEIGHT 2 NOSTEM SORTABLE $.g AS g TAG CASESENSITIVE INDEXMISSING
                    $.v AS v VECTOR HNSW 10 TYPE FLOAT64 DIM 3 DISTANCE_METRIC IP M 8 EF_CONSTRUCTION 50\
                    """)));
  }

  @Test
  void readsTheInfoOfValkey() throws IOException {
    assertThat(
            fromInfo(
                """
                [ index_definition [ key_type HASH prefixes [ '' ] default_score 1 ] attributes [
                [ identifier g attribute g type TAG SEPARATOR ; CASESENSITIVE 0 size 1 ]
                [ identifier v attribute v user_indexed_memory 9 type VECTOR index [ capacity 9
                dimensions 2 distance_metric L2 size 0 data_type FLOAT32
                algorithm [ name FLAT block_size 9 ] ] ] ] ]\
                """))
        .isEqualTo(
            IndexDefinition.parse(
                words(
                    "i SCHEMA g TAG SEPARATOR ; v VECTOR FLAT 6 TYPE FLOAT32 DIM 2 DISTANCE_METRIC L2")));
  }

  @ParameterizedTest
  @CsvSource({
    "index_definition [ payload_field p ], PAYLOAD_FIELD",
    "index_definition [ default_language klingon ], klingon",
    "index_definition [ payload_field p ], PAYLOAD_FIELD",
    "attributes [ [ identifier v attribute v type VECTOR ] ], lacks the options"
  })
  void unsupportedOptionIsNamed(String info, String name) {
    assertThatThrownBy(() -> fromInfo("[ " + info + " ]")).hasMessageContaining(name);
  }

  @ParameterizedTest
  @CsvSource({
    "FT._DROPINDEXIFX i DD _FORCEKEEPDOCS, FT.DROPINDEX i",
    "FT.DROPINDEX dd, FT.DROPINDEX dd",
    "FT.DROP i keepdocs, FT.DROPINDEX i",
    "FT._ALIASADDIFNX a i, FT.ALIASUPDATE a i",
    "FT._ALIASDELIFX a, FT.ALIASDEL a",
    "FT._ALTERIFNX i SCHEMA ADD b TAG, FT.ALTER i SCHEMA ADD b TAG",
    "FT.SYNUPDATE i g a, skipped the command FT.SYNUPDATE i in database 0"
  })
  void translatesReplicatedCommands(String command, String expected) throws IOException {
    new CommandReplay(this, KeyScope.ALL, false).command(words(command));
    assertThat(received).containsExactly(expected);
  }

  @ParameterizedTest
  @CsvSource({"i, false, true", "other, false, false", "i, true, false"})
  void documentsAreDeletedOnlyIfTheLogDeterminesThem(
      String created, boolean isCluster, boolean deletes) throws IOException {
    var scope =
        isCluster ? new KeyScope(0, Optional.of(BitSet.valueOf(new long[] {1}))) : KeyScope.ALL;
    var replay = new CommandReplay(this, scope, false);
    replay.command(words("FT.CREATE " + created + " SCHEMA a TAG"));
    received.clear();
    replay.command(words("FT._DROPIFX i"));
    assertThat(received.getLast()).isEqualTo(deletes ? "FT.DROPINDEX i DD" : "FT.DROPINDEX i");
    assertThat(received).filteredOn(it -> it.startsWith("skipped")).hasSize(deletes ? 0 : 1);
  }

  private static IndexDefinition fromInfo(String text) throws IOException {
    Iterator<Bytes> tokens = words(text).iterator();
    var wire = new ByteArrayInputStream(Bytes.utf8(encoded(tokens.next().utf8(), tokens)).array());
    return IndexDefinition.parse(
        PieceCommands.arguments(
            "i", RedisIndexInfo.definition(new RespReader(wire::read, ISO_8859_1).reply())));
  }

  private static String encoded(String first, Iterator<Bytes> tokens) {
    if (!first.equals("[")) {
      return "+" + first.replace("''", "") + "\r\n";
    }
    List<String> items = new ArrayList<>();
    for (String next = tokens.next().utf8(); !next.equals("]"); next = tokens.next().utf8()) {
      items.add(encoded(next, tokens));
    }
    return "*" + items.size() + "\r\n" + String.join("", items);
  }

  private static List<Bytes> words(String text) {
    return Stream.of(text.split("\\s+")).map(Bytes::utf8).toList();
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "2, 1"})
  void refusedListStopsTheImportIfTheServerHasIndexes(int indexes, int skips) throws IOException {
    String info = "# search_indexes\r\nsearch_number_of_indexes:" + indexes + "\r\n";
    String replies = "-NOPERM no\r\n$" + info.length() + "\r\n" + info + "\r\n";
    try (var listener = new ServerSocket(0, 0, InetAddress.getLoopbackAddress())) {
      Thread.startVirtualThread(() -> {
        try (Socket client = listener.accept()) {
          client.getOutputStream().write(replies.getBytes(ISO_8859_1));
          client.getInputStream().transferTo(OutputStream.nullOutputStream());
        } catch (IOException _) {
          // the test has ended
        }
      });
      var progress =
          new ProgressPrinter(new PrintWriter(OutputStream.nullOutputStream(), false, ISO_8859_1));
      var _ =
          new RedisConnection.Server(
                  "127.0.0.1", listener.getLocalPort(), Optional.empty(), List.of())
              .ask(redis -> new IndexReplay(this, KeyScope.ALL).copy(redis, progress));
    }
    assertThat(received).hasSize(skips).allMatch(it -> it.contains("FT._LIST is refused"));
  }
}
