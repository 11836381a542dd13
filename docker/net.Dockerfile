# A node's network container: it owns the network namespace and has the fault tools. It runs no service and only waits.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY harness/native /opt/faults
RUN apt-get update \
 && apt-get install -y --no-install-recommends iptables iproute2 procps e2fsprogs mount gcc libc6-dev \
 && /opt/faults/make \
 && apt-get purge -y --auto-remove gcc libc6-dev \
 && rm -rf /var/lib/apt/lists/*
CMD ["sh", "-c", "trap 'exit 0' TERM INT; while :; do sleep 3600 & wait $!; done"]
