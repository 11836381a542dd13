# The lab's tools as they behave on Ubuntu 24.04: AppArmor's setting is on, and only SYS_ADMIN gives rights in a user namespace.
ARG IMAGE
FROM $IMAGE
COPY restricted.sh /
ENV BASH_ENV=/restricted.sh
