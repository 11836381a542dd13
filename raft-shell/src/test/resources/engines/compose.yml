# Settings that 'docker compose up' accepts, and that the lab must treat as an engine does.
services:
  db:
    image: ${IMAGE}
    command: sh -c 'exec sleep 1000'
    # The first check hangs, as a request to a node without a leader does.
    healthcheck:
      test: test -e /tmp/asked || { touch /tmp/asked; exec sleep 1000; }
      timeout: 300ms
      interval: 200ms
      retries: 100
  store:
    image: ${IMAGE}
    command: sh -c 'echo "on $$(uname -n) with $$(stat -c "%u:%g %a" /data)"; exec perl /server 80 81 /data'
    hostname: store_1
    user: "4000:4001"
    expose: [80]
    volumes: ["./server:/server:ro", "./data:/data"]
    deploy: {resources: {limits: {cpus: "0.5", memory: 200m}, reservations: {memory: 100m}}}
    depends_on: {db: {condition: service_healthy}}
