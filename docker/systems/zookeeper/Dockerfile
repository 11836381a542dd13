# ZooKeeper as a system under test. The build context holds lib/, which ./prepare fills before the build, because containers
# might be unable to reach Maven Central.
ARG JAVA
FROM ${JAVA}
COPY lib /opt/zookeeper
COPY start /opt/zookeeper/start
# Run ZooKeeper once: on exit, Java saves the loaded classes, which halves the time of all later starts.
# The server is configured with one peer that does not exist. Stop the server when it tries to reach that peer.
USER 0
RUN MY_ID=1 CONFIG="dataDir=/data\nclientPort=7001\nadmin.serverPort=7002\nserver.1=127.0.0.1:7000:7003\nserver.2=127.0.0.1:7004:7005" \
      timeout 60 /opt/zookeeper/start >/tmp/log 2>&1 & \
    while kill -0 $! && ! grep -q 'Cannot open channel' /tmp/log; do sleep 0.2; done; \
    kill $!; wait; \
    rm -rf /data/* /tmp/log && test -s /opt/zookeeper/classes.jsa
USER 10001:10001
ENTRYPOINT ["/opt/zookeeper/start"]
