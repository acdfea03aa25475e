package dev.memdi.edge.grpc;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.EnumDescriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.MethodDescriptor;
import dev.memdi.grpc.v1.KeyValueGrpc;
import dev.memdi.grpc.v1.MembershipGrpc;
import dev.memdi.grpc.v1.ReplicationGrpc;
import dev.memdi.grpc.v1.StorageGrpc;
import io.grpc.protobuf.ProtoFileDescriptorSupplier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The {@code .proto} files still have each declaration of the last release. So its generated
 * clients work on the wire, and their programs compile with newly generated code. This test writes
 * the present declarations to {@code target/proto.txt}, for the next release.
 */
class ReleasedProtoTest {
  private static final Path RELEASED = Path.of("src/test/compat/proto.txt");

  private final List<String> declarations = new ArrayList<>();

  @Test
  void noDeclarationIsRemovedOrChanged() throws IOException {
    Stream.of(
            KeyValueGrpc.getServiceDescriptor(),
            MembershipGrpc.getServiceDescriptor(),
            ReplicationGrpc.getServiceDescriptor(),
            StorageGrpc.getServiceDescriptor())
        .map(service -> (ProtoFileDescriptorSupplier) service.getSchemaDescriptor())
        .forEach(schema -> addFile(schema.getFileDescriptor()));
    Files.write(Path.of("target/proto.txt"), declarations);

    assertThat(Files.readAllLines(RELEASED))
        .isNotEmpty()
        .filteredOn(line -> !declarations.contains(line))
        .as("removed or changed")
        .isEmpty();
  }

  private void addFile(FileDescriptor file) {
    file.getOptions()
        .getAllFields()
        .forEach((option, value) ->
            declarations.add(
                "option %s = %s in %s".formatted(option.getName(), value, file.getName())));
    file.getServices().forEach(service -> service.getMethods().forEach(this::addMethod));
    file.getMessageTypes().forEach(this::addMessage);
    file.getEnumTypes().forEach(this::addEnum);
  }

  private void addMethod(MethodDescriptor method) {
    declarations.add(
        "rpc %s(%s%s) returns (%s%s)"
            .formatted(
                method.getFullName(),
                method.isClientStreaming() ? "stream " : "",
                method.getInputType().getFullName(),
                method.isServerStreaming() ? "stream " : "",
                method.getOutputType().getFullName()));
  }

  private void addMessage(Descriptor message) {
    declarations.add(
        "message %s in %s".formatted(message.getFullName(), message.getFile().getName()));
    message.getFields().forEach(this::addField);
    message.getNestedTypes().forEach(this::addMessage);
    message.getEnumTypes().forEach(this::addEnum);
  }

  /** An {@code optional} field is in a oneof of its own. */
  private void addField(FieldDescriptor field) {
    declarations.add(
        "  %s = %d: %s%s, JSON %s%s"
            .formatted(
                field.getFullName(),
                field.getNumber(),
                field.isRepeated() ? "repeated " : "",
                field.toProto().hasTypeName() ? field.toProto().getTypeName() : field.getType(),
                field.getJsonName(),
                field.getContainingOneof() == null
                    ? ""
                    : ", oneof " + field.getContainingOneof().getName()));
  }

  private void addEnum(EnumDescriptor type) {
    declarations.add("enum %s in %s".formatted(type.getFullName(), type.getFile().getName()));
    type.getValues()
        .forEach(value ->
            declarations.add("  %s = %d".formatted(value.getFullName(), value.getNumber())));
  }
}
