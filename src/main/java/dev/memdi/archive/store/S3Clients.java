package dev.memdi.archive.store;

import dev.memdi.archive.store.ArchiveStore.DeniedException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProvider;
import software.amazon.awssdk.auth.credentials.AwsCredentialsProviderChain;
import software.amazon.awssdk.auth.credentials.AwsSessionCredentials;
import software.amazon.awssdk.auth.credentials.ContainerCredentialsProvider;
import software.amazon.awssdk.auth.credentials.InstanceProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.ProfileCredentialsProvider;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.auth.credentials.WebIdentityTokenFileCredentialsProvider;
import software.amazon.awssdk.awscore.defaultsmode.DefaultsMode;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Builds the SDK's client from the usual {@code AWS_} variables. The SDK's own chains read only the
 * environment of the process, and ask the machine's metadata service for a missing region.
 */
final class S3Clients {
  private final Map<String, String> environment;
  private final ProfileFile profiles;
  private final String profile;

  /** Throws {@link IllegalArgumentException} if a file of profiles is malformed. */
  S3Clients(Map<String, String> environment) {
    this.environment = environment;
    this.profile = variable("AWS_PROFILE").orElse("default");
    this.profiles =
        ProfileFile.aggregator()
            .addFile(
                file("AWS_SHARED_CREDENTIALS_FILE", "credentials", ProfileFile.Type.CREDENTIALS))
            .addFile(file("AWS_CONFIG_FILE", "config", ProfileFile.Type.CONFIGURATION))
            .build();
  }

  private ProfileFile file(String variable, String name, ProfileFile.Type type) {
    Path usual = Path.of(variable("HOME").orElse(System.getProperty("user.home")), ".aws", name);
    Path file = variable(variable).map(Path::of).orElse(usual);
    return Files.isReadable(file)
        ? ProfileFile.builder().content(file).type(type).build()
        : ProfileFile.aggregator().build();
  }

  private Optional<String> variable(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  private Optional<String> property(String name) {
    return profiles.profile(profile).flatMap(it -> it.property(name));
  }

  boolean isOn(String variable) {
    return variable(variable).filter("true"::equalsIgnoreCase).isPresent();
  }

  /** The address of a compatible store. Empty for AWS. */
  Optional<String> endpoint() {
    return variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL").or(() -> property("endpoint_url"));
  }

  /**
   * @param timeout for a connection, and for each read from it
   */
  S3Client build(Duration timeout) throws DeniedException {
    String region =
        variable("AWS_REGION", "AWS_DEFAULT_REGION")
            .or(() -> property("region"))
            .orElseThrow(() ->
                new DeniedException(
                    "no region is set: set AWS_REGION to that of the bucket, or to us-east-1 for a"
                        + " store without regions"));
    if (endpoint().filter(url -> !url.matches("https?://[^/@\\s]+(/\\S*)?")).isPresent()) {
      throw new DeniedException("AWS_ENDPOINT_URL must be like https://HOST or http://HOST:PORT");
    }
    boolean isVirtual = endpoint().isEmpty() || isOn("MEMDI_S3_VIRTUAL_HOSTS");
    S3ClientBuilder builder =
        S3Client.builder()
            .region(Region.of(region))
            .defaultsMode(DefaultsMode.STANDARD) // "auto" asks the metadata service
            .credentialsProvider(credentials())
            .overrideConfiguration(
                it -> it.defaultProfileFile(profiles).defaultProfileName(profile))
            .httpClientBuilder(
                UrlConnectionHttpClient.builder().connectionTimeout(timeout).socketTimeout(timeout))
            // Compatible stores reject the newer checksums, or store the chunks' framing as data.
            // Each upload has a Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(it ->
                it.chunkedEncodingEnabled(false)
                    .expectContinueEnabled(false) // the JDK would drop the text of a refusal
                    .pathStyleAccessEnabled(!isVirtual));
    endpoint().ifPresent(url -> builder.endpointOverride(URI.create(url)));
    return builder.build();
  }

  /** The sources of the SDK's default chain, in its order. */
  private AwsCredentialsProvider credentials() throws DeniedException {
    Optional<String> id = variable("AWS_ACCESS_KEY_ID");
    Optional<String> secret = variable("AWS_SECRET_ACCESS_KEY");
    if (id.isPresent() != secret.isPresent()) {
      throw new DeniedException("set both AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or neither");
    } else if (id.isPresent() && secret.isPresent()) {
      Optional<String> token = variable("AWS_SESSION_TOKEN");
      return StaticCredentialsProvider.create(
          token.isPresent()
              ? AwsSessionCredentials.create(id.get(), secret.get(), token.get())
              : AwsBasicCredentials.create(id.get(), secret.get()));
    }
    List<AwsCredentialsProvider> sources = new ArrayList<>();
    if (variable("AWS_WEB_IDENTITY_TOKEN_FILE").isPresent()) {
      sources.add(WebIdentityTokenFileCredentialsProvider.create());
    }
    sources.add(
        ProfileCredentialsProvider.builder().profileFile(profiles).profileName(profile).build());
    if (variable("AWS_CONTAINER_CREDENTIALS_RELATIVE_URI", "AWS_CONTAINER_CREDENTIALS_FULL_URI")
        .isPresent()) {
      sources.add(ContainerCredentialsProvider.create());
    }
    if (!isOn("AWS_EC2_METADATA_DISABLED")) {
      sources.add(InstanceProfileCredentialsProvider.create());
    }
    AwsCredentialsProvider chain =
        AwsCredentialsProviderChain.builder().credentialsProviders(sources).build();
    try {
      chain.resolveCredentials();
    } catch (SdkException e) {
      String reasons = String.valueOf(e.getMessage()).replaceFirst("(?s)^.*?\\) : ", "");
      throw new DeniedException(
          "no credentials were found: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or"
              + " AWS_PROFILE, or give the machine a role"
              + (sources.size() > 1 || variable("AWS_PROFILE").isPresent() ? ". " + reasons : ""));
    }
    return chain;
  }
}
