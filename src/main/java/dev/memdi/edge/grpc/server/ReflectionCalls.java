package dev.memdi.edge.grpc.server;

import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.google.protobuf.Descriptors.GenericDescriptor;
import dev.memdi.access.Need;
import dev.memdi.edge.grpc.call.Rpc;
import io.grpc.MethodDescriptor;
import io.grpc.Status;
import io.grpc.protobuf.ProtoServiceDescriptorSupplier;
import io.grpc.reflection.v1.ErrorResponse;
import io.grpc.reflection.v1.FileDescriptorResponse;
import io.grpc.reflection.v1.ListServiceResponse;
import io.grpc.reflection.v1.ServerReflectionGrpc;
import io.grpc.reflection.v1.ServerReflectionRequest;
import io.grpc.reflection.v1.ServerReflectionResponse;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The standard reflection service. gRPC's own implementation would bypass the authentication and
 * the limits of {@link ServedCall}.
 */
final class ReflectionCalls {
  private static final MethodDescriptor<ServerReflectionRequest, ServerReflectionResponse> INFO =
      ServerReflectionGrpc.getServerReflectionInfoMethod();

  /** Many tools know only this earlier name. Its messages are the same. */
  private static final String EARLIER =
      "grpc.reflection.v1alpha.ServerReflection/ServerReflectionInfo";

  private final Set<String> services = new TreeSet<>();
  private final Map<String, FileDescriptor> files = new HashMap<>();
  private final Map<String, FileDescriptor> symbols = new HashMap<>();

  ReflectionCalls(List<Rpc<?, ?>> served) {
    served.forEach(rpc -> addService(rpc.method()));
    addService(INFO);
  }

  private void addService(MethodDescriptor<?, ?> method) {
    var schema =
        (ProtoServiceDescriptorSupplier) Objects.requireNonNull(method.getSchemaDescriptor());
    if (services.add(schema.getServiceDescriptor().getFullName())) {
      withImports(schema.getFileDescriptor()).forEach(this::addFile);
    }
  }

  private void addFile(FileDescriptor file) {
    files.put(file.getName(), file);
    file.getMessageTypes().forEach(this::addSymbol);
    file.getEnumTypes().forEach(this::addSymbol);
    file.getServices().forEach(this::addSymbol);
    file.getServices().forEach(service -> service.getMethods().forEach(this::addSymbol));
  }

  private void addSymbol(GenericDescriptor symbol) {
    symbols.put(symbol.getFullName(), symbol.getFile());
    if (symbol instanceof Descriptor message) {
      message.getNestedTypes().forEach(this::addSymbol);
      message.getEnumTypes().forEach(this::addSymbol);
    }
  }

  private static Set<FileDescriptor> withImports(FileDescriptor file) {
    Set<FileDescriptor> all = new LinkedHashSet<>(List.of(file));
    file.getDependencies().forEach(imported -> all.addAll(withImports(imported)));
    return all;
  }

  List<Rpc<?, ?>> calls() {
    var handler = new Rpc.Dialogue<ServerReflectionRequest, ServerReflectionResponse>(this::answer);
    return List.of(
        new Rpc<>(INFO, Need.USER, handler),
        new Rpc<>(INFO.toBuilder().setFullMethodName(EARLIER).build(), Need.USER, handler));
  }

  private ServerReflectionResponse answer(ServerReflectionRequest request) {
    ServerReflectionResponse.Builder response =
        switch (request.getMessageRequestCase()) {
          case FILE_BY_FILENAME -> file(files.get(request.getFileByFilename()));
          case FILE_CONTAINING_SYMBOL -> file(symbols.get(request.getFileContainingSymbol()));
          case LIST_SERVICES -> {
            ListServiceResponse.Builder list = ListServiceResponse.newBuilder();
            services.forEach(name -> list.addServiceBuilder().setName(name));
            yield ServerReflectionResponse.newBuilder().setListServicesResponse(list);
          }
          default -> notFound("these services have no extensions");
        };
    return response.setValidHost(request.getHost()).setOriginalRequest(request).build();
  }

  private static ServerReflectionResponse.Builder file(@Nullable FileDescriptor file) {
    if (file == null) {
      return notFound("there is no such file or symbol");
    }
    FileDescriptorResponse.Builder found = FileDescriptorResponse.newBuilder();
    withImports(file).forEach(each -> found.addFileDescriptorProto(each.toProto().toByteString()));
    return ServerReflectionResponse.newBuilder().setFileDescriptorResponse(found);
  }

  private static ServerReflectionResponse.Builder notFound(String why) {
    return ServerReflectionResponse.newBuilder()
        .setErrorResponse(
            ErrorResponse.newBuilder()
                .setErrorCode(Status.Code.NOT_FOUND.value())
                .setErrorMessage(why));
  }
}
