package dev.memdi.recovery.archive.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.memdi.api.TextFile;
import dev.memdi.recovery.archive.store.ArchiveStore.DeniedException;
import dev.memdi.tls.OutgoingTls;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import javax.net.ssl.TrustManager;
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
import software.amazon.awssdk.awscore.endpoint.AwsClientEndpointProvider;
import software.amazon.awssdk.core.checksums.RequestChecksumCalculation;
import software.amazon.awssdk.core.checksums.ResponseChecksumValidation;
import software.amazon.awssdk.core.exception.SdkException;
import software.amazon.awssdk.http.urlconnection.UrlConnectionHttpClient;
import software.amazon.awssdk.profiles.ProfileFile;
import software.amazon.awssdk.profiles.ProfileFileSystemSetting;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;
import software.amazon.awssdk.services.s3.S3ClientBuilder;

/**
 * Builds the SDK's client from the usual {@code AWS_} variables. The SDK's own chains read only the
 * environment of the process, and ask the machine's metadata service for a missing region.
 */
final class S3Clients {
  private final Map<String, String> environment;
  private final List<String> malformed = new ArrayList<>(); // a message for each such file
  private final ProfileFile profiles; // without the malformed files
  private final String profile;

  S3Clients(Map<String, String> environment) {
    this.environment = environment;
    this.profile = variable("AWS_PROFILE").orElse("default");
    this.profiles =
        ProfileFile.aggregator()
            .addFile(file(ProfileFile.Type.CREDENTIALS))
            .addFile(file(ProfileFile.Type.CONFIGURATION))
            .build();
  }

  private ProfileFile file(ProfileFile.Type type) {
    boolean isConfig = type == ProfileFile.Type.CONFIGURATION;
    var setting =
        isConfig
            ? ProfileFileSystemSetting.AWS_CONFIG_FILE
            : ProfileFileSystemSetting.AWS_SHARED_CREDENTIALS_FILE;
    String home = variable("HOME").orElse(System.getProperty("user.home"));
    Path usual = Path.of(home, ".aws", isConfig ? "config" : "credentials");
    Path file = variable(setting.environmentVariable()).map(Path::of).orElse(usual);
    try {
      if (Files.isReadable(file)) {
        byte[] bytes = Files.readAllBytes(file);
        String text = TextFile.decode(bytes, "it");
        if (!Arrays.equals(bytes, text.getBytes(UTF_8))) { // a byte order mark, for example
          hideFromSdk(setting);
        }
        return ProfileFile.builder().content(text).type(type).build();
      }
    } catch (IOException | IllegalArgumentException | IllegalStateException e) {
      hideFromSdk(setting);
      malformed.add(
          "can't read %s: %s. Correct it, or set %s=/dev/null"
              .formatted(file, e.getMessage(), setting.environmentVariable()));
    }
    return ProfileFile.aggregator().build();
  }

  /** The SDK's builder parses the process's own files and may fail, even if it is given others. */
  private static void hideFromSdk(ProfileFileSystemSetting file) {
    System.setProperty(file.property(), "/dev/null");
  }

  /**
   * Returns the profiles, for a setting that no variable has. Skipping a malformed file could send
   * the data to another store or account.
   */
  private ProfileFile requiredProfiles() throws DeniedException {
    if (!malformed.isEmpty()) {
      throw new DeniedException(malformed.getFirst());
    }
    return profiles;
  }

  private Optional<String> variable(String... names) {
    return Stream.of(names)
        .map(name -> environment.getOrDefault(name, "").strip())
        .filter(value -> !value.isEmpty())
        .findFirst();
  }

  private Optional<String> property(ProfileFile file, String name) {
    return file.profile(profile).flatMap(it -> it.property(name)).filter(it -> !it.isEmpty());
  }

  boolean isOn(String variable) {
    return variable(variable).filter("true"::equalsIgnoreCase).isPresent();
  }

  /** The address of a compatible store. Empty for AWS. */
  Optional<String> endpoint() throws DeniedException {
    Optional<String> named = variable("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL");
    if (named.isPresent()) {
      return named;
    }
    ProfileFile file = requiredProfiles();
    return AwsClientEndpointProvider.builder()
        .serviceEndpointOverrideEnvironmentVariable("AWS_ENDPOINT_URL_S3")
        .serviceEndpointOverrideSystemProperty("aws.endpointUrlS3")
        .serviceProfileProperty("s3")
        .profileFile(() -> file)
        .profileName(profile)
        .resolveFromOverrides()
        .map(URI::toString);
  }

  private String region() throws DeniedException {
    Optional<String> named = variable("AWS_REGION", "AWS_DEFAULT_REGION");
    return (named.isPresent() ? named : property(requiredProfiles(), "region"))
        .orElseThrow(() ->
            new DeniedException(
                "no region is set: set AWS_REGION to that of the bucket, or to us-east-1 for a"
                    + " store without regions"));
  }

  /** As in the AWS CLI, a CA bundle replaces the CAs that this machine trusts. */
  private UrlConnectionHttpClient.Builder http(Duration timeout) throws DeniedException {
    var http = UrlConnectionHttpClient.builder().connectionTimeout(timeout).socketTimeout(timeout);
    Optional<Path> bundle =
        variable("AWS_CA_BUNDLE").or(() -> property(profiles, "ca_bundle")).map(Path::of);
    if (bundle.isEmpty()) {
      return http;
    }
    try {
      TrustManager[] trust = OutgoingTls.trustOnly(bundle.get());
      return http.tlsTrustManagersProvider(() -> trust);
    } catch (IOException e) {
      throw new DeniedException(
          "AWS_CA_BUNDLE or the profile's ca_bundle must name a PEM file with certificates: "
              + (Files.isReadable(bundle.get()) ? e.getMessage() : "can't read " + bundle.get()),
          e);
    }
  }

  /**
   * @param timeout for a connection, and for each read from it
   */
  S3Client build(Duration timeout) throws DeniedException {
    String region = region();
    Optional<String> endpoint = endpoint();
    if (endpoint.filter(url -> !url.matches("https?://[^/@\\s]+(/\\S*)?")).isPresent()) {
      throw new DeniedException("AWS_ENDPOINT_URL must be like https://HOST or http://HOST:PORT");
    }
    boolean isVirtual = endpoint.isEmpty() || isOn("MEMDI_S3_VIRTUAL_HOSTS");
    S3ClientBuilder builder =
        S3Client.builder()
            .region(Region.of(region))
            .defaultsMode(DefaultsMode.STANDARD) // "auto" asks the metadata service
            .credentialsProvider(credentials())
            .overrideConfiguration(
                it -> it.defaultProfileFile(profiles).defaultProfileName(profile))
            .httpClientBuilder(http(timeout))
            // Compatible stores reject the newer checksums, or store the chunks' framing as data.
            // Each upload has a Content-MD5.
            .requestChecksumCalculation(RequestChecksumCalculation.WHEN_REQUIRED)
            .responseChecksumValidation(ResponseChecksumValidation.WHEN_REQUIRED)
            .serviceConfiguration(it ->
                it.chunkedEncodingEnabled(false)
                    .expectContinueEnabled(false) // the JDK would drop the text of a refusal
                    .pathStyleAccessEnabled(!isVirtual));
    endpoint.ifPresent(url -> builder.endpointOverride(URI.create(url)));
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
        ProfileCredentialsProvider.builder()
            .profileFile(requiredProfiles())
            .profileName(profile)
            .build());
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
