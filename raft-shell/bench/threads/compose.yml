# node.py in three containers. IMAGE is any image with Python.
x-node: &node
  image: ${IMAGE:-python:3-slim}
  working_dir: /data
  user: "0"
  environment: {HOSTS: "a,b,c"}
  volumes: ["./node.py:/app/node.py:ro", "/data"]
services:
  a: {<<: *node, entrypoint: python3 -u /app/node.py 0 3, expose: [8000]}
  b: {<<: *node, entrypoint: python3 -u /app/node.py 1 3, expose: [8001]}
  c: {<<: *node, entrypoint: python3 -u /app/node.py 2 3, expose: [8002]}
