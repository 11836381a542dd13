ARG IMAGE
FROM $IMAGE
COPY server start /opt/store/
RUN echo 'keeper:x:4000:4000::/home/keeper:/bin/sh' >>/etc/passwd && echo 'staff2:x:4001:keeper' >>/etc/group \
  && mkdir /state && echo 'from the image' >/state/first && chown -R 4000:4000 /state
ENV FROM_IMAGE=yes
USER keeper
WORKDIR /state
VOLUME /state
ENTRYPOINT ["sh", "/opt/store/start"]
