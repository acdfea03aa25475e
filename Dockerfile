# syntax=docker/dockerfile:1

FROM maven:3.9-eclipse-temurin-25 AS build
WORKDIR /memdi
COPY .mvn .mvn
COPY pom.xml LICENSE ./
COPY src/packaging/ThirdParty.java src/packaging/
COPY src/packaging/licenses src/packaging/licenses
COPY src/main src/main
RUN --mount=type=cache,target=/root/.m2 \
    mvn -B -ntp -Dmaven.test.skip=true -Dthird-party.skip=false package
COPY src/packaging/trim-rocksdb .
RUN ./trim-rocksdb target/lib/rocksdbjni-*.jar

FROM eclipse-temurin:25-jre
RUN useradd --system --uid 10001 --no-create-home memdi
WORKDIR /opt/memdi
# The libraries change less often than memdi: a layer of their own.
COPY --from=build /memdi/target/lib lib
COPY --from=build /memdi/LICENSE /memdi/target/THIRD-PARTY ./
COPY --from=build /memdi/target/memdi.jar .
COPY conf/container.conf conf/container-start conf/container-health conf/jvm.options conf/
# A cache of the classes that the JVM loads: nodes start faster.
# It fits this JVM, these options and these files only; the JVM passes over one that does
# not fit, or is not there. conf/jvm.options keeps machine code out of it, so it fits any CPU.
RUN java @conf/jvm.options -XX:AOTCacheOutput=memdi.aot -cp memdi.jar dev.memdi.Main rehearse || rm -f memdi.aot
# /access is for the users and the cluster's secret, if several nodes share them.
RUN mkdir -m 700 /data /access && chown memdi /data /access
VOLUME /data
USER memdi

# 3001: HTTP. 6379: the Redis protocol. 6380: its replica port. 26379: Sentinel. 50051: gRPC.
# 25521: the other nodes, never to be published.
EXPOSE 3001 6379 6380 26379 50051 25521

HEALTHCHECK --interval=5s --timeout=3s --start-period=60s --retries=3 CMD ["/opt/memdi/conf/container-health"]

ENTRYPOINT ["/opt/memdi/conf/container-start"]
CMD ["node", "--config", "conf/container.conf"]
