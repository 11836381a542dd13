# Build the image of the example node:  docker/examples/python/build   (works without a registry)
# Test the image:                       ./raft test --image python-node --nodes 1 --faults pause
# To build it by hand:                  docker build -t python-node docker/examples/python
# Add --build-arg BASE=IMAGE to use another base image that has python3.
ARG BASE=python:3-slim
FROM ${BASE}
COPY node.py /node.py
USER 65534:65534
ENTRYPOINT ["python3", "-u", "/node.py"]
