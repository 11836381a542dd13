# Builds the node's image with plain Docker. The base images come from a registry:
#
#     mvn -Dquick package && docker build -f docker/Dockerfile -t raft-node .
#
# ./raft test does not use this file: it builds a similar image itself, even without a registry.
FROM eclipse-temurin:25-jdk AS jdk
RUN jlink --add-modules java.base,java.management,jdk.httpserver --no-man-pages --no-header-files \
      --generate-cds-archive --output /opt/jre

FROM debian:bookworm-slim
COPY --from=jdk /opt/jre /opt/java
RUN mkdir -p /data && chown 10001:10001 /data
ENV PATH=/opt/java/bin:/usr/bin:/bin LANG=C.UTF-8
COPY raft-node/target/raft-node.jar /opt/raft/raft-node.jar
WORKDIR /data
VOLUME /data
USER 10001:10001
EXPOSE 7000 7001 7002
ENTRYPOINT ["/opt/java/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms16m", "-Xmx160m", "-Xss512k", \
            "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/raft/raft-node.jar"]
