# This image runs a Java library as a system under test. ./prepare fills lib/ and classes/ before the build,
# because containers might be unable to reach Maven Central.
ARG JAVA
FROM ${JAVA}
COPY lib /opt/library/lib
COPY classes /opt/library/classes
ENTRYPOINT ["java", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-Xmx128m", "-cp", "/opt/library/classes:/opt/library/lib/*", "NodeServer"]
