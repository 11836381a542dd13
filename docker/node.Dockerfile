# The node's image: the image with the Java runtime, plus one small layer with the jar. So when the jar changes, the image is rebuilt within a second.
ARG RUNTIME
FROM ${RUNTIME}
COPY raft-node.jar /opt/raft/raft-node.jar
# Serial garbage collector and C1 compiler only: five nodes may have to share two cores, and a fast start matters more than peak speed.
ENTRYPOINT ["/opt/java/bin/java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xms16m", "-Xmx160m", "-Xss512k", \
            "-XX:-UsePerfData", "-XX:+ExitOnOutOfMemoryError", "-jar", "/opt/raft/raft-node.jar"]
