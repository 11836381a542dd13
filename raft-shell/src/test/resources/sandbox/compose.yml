# A store that uses most settings of Compose, and prints what it sees of them.
services:
  setup:
    image: ${IMAGE}
    command: sh -c 'sleep 0.2; echo prepared >/shared/mark'
    volumes: ["shared:/shared"]
  helper:
    image: ${IMAGE}
    command: sh -c 'sleep 0.2; exec perl /server 80 81 /tmp'
    volumes: ["./server:/server:ro"]
    networks: {default: {aliases: [assistant]}}
    healthcheck:
      test: perl -MIO::Socket::INET -e 'IO::Socket::INET->new("localhost:80") or die'
      interval: 1s
  store:
    build: {context: ., args: {IMAGE: "${IMAGE}"}}
    command: ["two words", "$$HOME"]
    hostname: first
    expose: [80]
    environment: {FROM_COMPOSE: "it's here"}
    extra_hosts: ["far.example:192.0.2.7"]
    group_add: ["4002"]
    tmpfs: [/scratch]
    secrets: [token]
    volumes: ["shared:/shared:ro", "./settings:/settings"]
    depends_on:
      setup: {condition: service_completed_successfully}
      helper: {condition: service_healthy}
secrets:
  token: {file: ./token}
volumes:
  shared:
