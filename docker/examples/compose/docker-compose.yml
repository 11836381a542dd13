# An HTTP server with one register per path. It keeps each value in a file.
# With `./raft test --env KEEP=memory`, it keeps the values only in memory.
services:
  store:
    image: ${IMAGE:-debian:bookworm-slim}
    command: perl /server 80 81 /var/lib/store
    ports: ["8080:80"]
    volumes:
      - ../system/image/server:/server:ro
      - data:/var/lib/store
volumes:
  data:
