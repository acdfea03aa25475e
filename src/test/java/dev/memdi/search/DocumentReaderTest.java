package dev.memdi.search;

import static dev.memdi.search.IndexDefinitionTest.words;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.memdi.api.Bytes;
import dev.memdi.search.IndexedValue.Absent;
import dev.memdi.search.IndexedValue.Numbers;
import dev.memdi.search.IndexedValue.Point;
import dev.memdi.search.IndexedValue.Points;
import dev.memdi.search.IndexedValue.Tags;
import dev.memdi.search.IndexedValue.Texts;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DocumentReaderTest {
  private static final String VECTOR = "VECTOR FLAT 6 DIM 2 DISTANCE_METRIC L2 TYPE FLOAT32";

  @Test
  void tagsAreSplitTrimmedAndFolded() {
    assertThat(ofHash("TAG", " A ,b,,a")).isEqualTo(tags("a b", " A ,b,,a"));
    assertThat(ofHash("TAG SORTABLE INDEXEMPTY", "A,")).isEqualTo(tags("a ", "a,"));
    assertThat(ofHash("TAG SORTABLE UNF", "A")).isEqualTo(tags("a", "A"));
    assertThat(ofHash("TAG SEPARATOR ; CASESENSITIVE", "A,b;c")).isEqualTo(tags("A,b c", "A,b;c"));
    assertThat(ofJson("$ TAG", "['A,b',null,true]")).isEqualTo(tags("a,b true", "A,b"));
  }

  @Test
  void jsonGivesAllMatchesAndTheirElements() {
    assertThat(ofJson("$..n NUMERIC", "{'n':[1,-0.0],'x':{'n':2e3}}"))
        .isEqualTo(new Numbers(List.of(1.0, 0.0, 2000.0)));
    assertThat(ofJson("$[*] TEXT", "['A','b']"))
        .isEqualTo(new Texts(words("A b"), Bytes.utf8("A")));
    assertThat(ofJson("$ GEO", "['8, 50','-1 2']"))
        .isEqualTo(new Points(List.of(new Point(8, 50), new Point(-1, 2))));
    assertThat(ofJson("$ " + VECTOR, "[2,0.0]")).isEqualTo(ofHash(VECTOR, "\0\0\0@\0\0\0\0"));
    assertThat(ofJson("$.a TAG", "{'a':null}")).isEqualTo(new Absent());
    assertThat(ofJson("$.a " + VECTOR, "{}")).isEqualTo(new Absent());
  }

  @Test
  void pathMayMatchSeveralVectors() {
    var both = new IndexedValue.Vectors(words("\0\0\0@\0\0\0\0 \0\0\0\0\0\0\0@"));
    assertThat(ofJson("$[*] " + VECTOR, "[[2,0],null,[0,2]]")).isEqualTo(both);
    assertThat(ofJson("$ " + VECTOR, "[[2,0],[0,2]]")).isEqualTo(both);
    assertThat(ofJson("$..v " + VECTOR, "[{'v':[2,0]},{'v':[0,2]}]")).isEqualTo(both);
  }

  @ParameterizedTest
  @CsvSource({
    "FLOAT16, 003c00c1, '[1,-2.5]'",
    "BFLOAT16, 803f20c0, '[1.001,-2.5]'",
    "INT8, 01fe, '[1,-2]'",
    "UINT8, 01fe, '[1,254]'"
  })
  void smallElementsBecomeFloats(String type, String blob, String json) {
    String field = VECTOR.replace("FLOAT32", type);
    IndexedValue floats = ofJson("$ " + VECTOR, json.replace("1.001", "1"));
    var hash = SourceDocument.hash(_ -> Bytes.wrap(HexFormat.of().parseHex(blob)));

    assertThat(reader("SCHEMA f " + field).values(hash)).containsExactly(floats);
    assertThat(ofJson("$ " + field, json)).isEqualTo(floats);
  }

  @Test
  void badValueFailsTheDocument() {
    for (String number : List.of("", "nan", "1d", "1 ", "1e")) {
      assertFails(() -> ofHash("NUMERIC", number), "Field `f`: invalid numeric");
    }
    for (String point : List.of("8", "181,0", "0,86", "1,2,3")) {
      assertFails(() -> ofHash("GEO", point), "invalid geo");
    }
    assertFails(() -> ofHash(VECTOR, "1234"), "size (4)");
    assertFails(() -> ofJson("$ " + VECTOR, "[1]"), "but got 1");
    assertFails(() -> ofJson("$ " + VECTOR, "[1,null]"), "JSON null");
    assertFails(() -> ofJson("$ " + VECTOR, "[1,1e39]"), "finite");
    assertFails(() -> ofJson("$[*] " + VECTOR, "[[1,2],[2]]"), "but got 1");
    assertFails(() -> ofJson("$ " + VECTOR.replace("FLOAT32", "INT8"), "[1,128]"), "of INT8");
    assertFails(() -> ofJson("$ " + VECTOR.replace("FLOAT32", "UINT8"), "[1,0.5]"), "of UINT8");
    assertFails(() -> ofJson("$ " + VECTOR.replace("FLOAT32", "FLOAT16"), "[1,7e4]"), "finite");
    assertFails(() -> ofJson("$ NUMERIC", "'1'"), "JSON string");
    assertFails(() -> ofJson("$ TEXT", "{}"), "JSON object");
  }

  @Test
  void workAndMemoryAreBoundedButSufficeForTheLargestVector() {
    String deep = "[".repeat(100) + "]".repeat(100);
    assertFails(() -> ofJson("$..*..*..*..*..*..x TAG", deep), "too much work");
    assertFails(() -> ofHash("TAG", ",".repeat(400_000)), "too many values");
    String largest = "[" + "-0.012345678901234567,".repeat(32_767) + "1]";
    assertThat(ofJson("$ " + VECTOR.replace("DIM 2", "DIM 32768"), largest))
        .isInstanceOf(IndexedValue.Vectors.class);
  }

  @Test
  void longTextInChunksHasAllItsVectors() {
    String vector = "[" + "0,".repeat(1535) + "1]";
    String field = VECTOR.replace("DIM 2", "DIM 1536");

    assertThat(vectorsOf("$[*].v " + field, array(300, "{'v':" + vector + "}"))).hasSize(300);
    assertThat(vectorsOf("$ " + field, array(300, vector))).hasSize(300);
  }

  @Test
  void valuesMayHaveTheStatedSizeAndNoMore() {
    String half = "'" + "x".repeat(12 << 20) + "'";

    assertThat(ofJson("$ TEXT", array(2, half))).isInstanceOf(Texts.class);
    assertFails(() -> ofJson("$ TEXT", "[" + half + "," + half + ",'x']"), "24 MiB");
    assertThat(ofJson("$[*] TEXT", array(490_000, "'tea'"))).isInstanceOf(Texts.class);
    assertFails(() -> ofJson("$ " + VECTOR, array(130_000, "[1,2]")), "too many values");
  }

  private static String array(int count, String element) {
    return "[" + (element + ",").repeat(count - 1) + element + "]";
  }

  private static List<Bytes> vectorsOf(String field, String text) {
    return ((IndexedValue.Vectors) ofJson(field, text)).blobs();
  }

  @Test
  void selectorReturnsTheFirstMatchOfANameOrPath() {
    DocumentReader reader = reader("ON JSON SCHEMA $.a[*] AS x TAG");
    SourceDocument document = json("{'a':['P','q'],'b':[1.50],'c':true,'d':null}");
    assertThat(words("x $.b $.c"))
        .map(name -> reader.selector(name, false).read(document))
        .isEqualTo(words("P [1.50] 1"));
    assertThat(words("a $.d $.e"))
        .allMatch(name -> reader.selector(name, false).read(document) == null);
    assertThat(words("x f other"))
        .map(name ->
            reader("SCHEMA f AS x TAG").selector(name, false).read(SourceDocument.hash(f -> f)))
        .isEqualTo(words("f f other"));
  }

  private static void assertFails(Runnable read, String error) {
    assertThatThrownBy(read::run).isInstanceOf(SearchException.class).hasMessageContaining(error);
  }

  private static Tags tags(String tags, String sortKey) {
    return new Tags(words(tags), Bytes.utf8(sortKey));
  }

  private static IndexedValue ofHash(String type, String value) {
    Map<Bytes, Bytes> hash = Map.of(Bytes.utf8("f"), Bytes.utf8(value));
    return reader("SCHEMA f " + type).values(SourceDocument.hash(hash::get)).getFirst();
  }

  private static IndexedValue ofJson(String field, String text) {
    return reader("ON JSON SCHEMA " + field).values(json(text)).getFirst();
  }

  private static SourceDocument json(String text) {
    return SourceDocument.json(Bytes.utf8(text.replace('\'', '"')));
  }

  private static DocumentReader reader(String arguments) {
    return new DocumentReader(IndexDefinition.parse(words("i " + arguments)));
  }
}
