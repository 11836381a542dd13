# node.py in five containers. IMAGE is any image with Python.
x-node: &node
  image: ${IMAGE:-python:3-slim}
  working_dir: /data
  environment: {HOSTS: "a,b,c,d,e"}
  volumes: ["./node.py:/app/node.py:ro", "/data"]
services:
  a: {<<: *node, entrypoint: python3 -u /app/node.py 0 5, expose: [8000]}
  b: {<<: *node, entrypoint: python3 -u /app/node.py 1 5, expose: [8001]}
  c: {<<: *node, entrypoint: python3 -u /app/node.py 2 5, expose: [8002]}
  d: {<<: *node, entrypoint: python3 -u /app/node.py 3 5, expose: [8003]}
  e: {<<: *node, entrypoint: python3 -u /app/node.py 4 5, expose: [8004]}
