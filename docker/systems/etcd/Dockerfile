# etcd as a system under test. Before the build, ./prepare unpacks Debian's package into etcd/.
# The build downloads no packages, because containers might be unable to reach a package mirror.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY etcd/usr/bin/etcd /usr/bin/etcd
RUN mkdir -p /data && chown 10001:10001 /data
WORKDIR /data
USER 10001:10001
ENTRYPOINT ["/usr/bin/etcd"]
