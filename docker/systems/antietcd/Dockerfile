# antietcd as a system under test. The build context holds Node.js in node/ and antietcd in node_modules/.
# ./prepare puts them there before the build, because containers might have no access to a package registry.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY node/ /opt/node/
COPY node_modules/ /opt/node_modules/
RUN /opt/node/run --version || { apt-get update && apt-get install -y --no-install-recommends nodejs \
 && ln -sf /usr/bin/node /opt/node/run && rm -r /var/lib/apt/lists/*; }
RUN mkdir -p /data && chown 10001:10001 /data
WORKDIR /data
USER 10001:10001
ENTRYPOINT ["/opt/node/run", "/opt/node_modules/antietcd/antietcd-app.js"]
