# The lab's own image, made by docker/release. The build context is the unpacked release. The image contains Python for the examples.
ARG BASE=python:3-slim
FROM ${BASE}
COPY . /opt/raftlab
WORKDIR /opt/raftlab
ENTRYPOINT ["./raft"]
