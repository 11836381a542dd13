# The runtime image: Debian with a Java runtime, but without the node's jar. The build context holds opt/java.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY opt /opt
# The node runs without root. A new volume at /data gets the owner of this folder, so the node can write to it.
# If Java brings its own system libraries, all programs use them, and the loader that belongs to them.
RUN mkdir -p /data /opt/raft && chown 10001:10001 /data \
 && if [ -d /opt/libraries ]; then ln -sf /opt/libraries/ld-* "$(ldd /bin/sh | grep -o '/[^ ]*/ld-[^ ]*')"; fi
ENV PATH=/opt/java/bin:/usr/bin:/bin LANG=C.UTF-8 LD_LIBRARY_PATH=/opt/libraries
WORKDIR /data
USER 10001:10001
# The build fails if Java does not start.
RUN java -XX:-UsePerfData -version
ARG ORIGIN
LABEL raftlab.java=${ORIGIN}
