# The image in which clients in Python run in virtual time, beside nodes of images.
# Containers might be unable to reach a package mirror, so ./prepare has downloaded this machine's packages too.
ARG BASE=debian:bookworm-slim
FROM ${BASE}
COPY packages /tmp/packages
RUN . /etc/os-release && if [ "$VERSION_CODENAME $(dpkg --print-architecture)" = "$(cat /tmp/packages/suite)" ]; then \
      for package in /tmp/packages/*.deb; do dpkg-deb --fsys-tarfile "$package" | tar -x -C / --keep-directory-symlink; done; \
    else apt-get update && apt-get install -y --no-install-recommends python3; fi \
 && python3 -m compileall -q -x '/test/' /usr/lib/python3.* && rm -rf /tmp/packages /var/lib/apt/lists/*
