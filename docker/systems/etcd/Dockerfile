# etcd as a system under test. Before the build, ./prepare unpacks Debian's package into etcd/.
# The build downloads the package itself only if that etcd does not start, because containers might be unable to reach a package mirror.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY etcd/usr/bin/etcd* /usr/bin/
# etcd 3.4 starts on arm64 only with this variable.
ENV ETCD_UNSUPPORTED_ARCH=arm64
RUN etcd --version | grep -q Version || { [ ! -e /usr/bin/etcd-is-chosen ] && cd /tmp && apt-get update && apt-get download etcd-server \
 && dpkg-deb --fsys-tarfile etcd-server_*.deb | tar -x -C / ./usr/bin/etcd && rm -r etcd-server_*.deb /var/lib/apt/lists/*; }
RUN mkdir -p /data && chown 10001:10001 /data
WORKDIR /data
USER 10001:10001
ENTRYPOINT ["/usr/bin/etcd"]
