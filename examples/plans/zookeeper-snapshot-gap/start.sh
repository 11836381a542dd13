#!/bin/bash
# Starts one server. Usage: start.sh NUMBER DATA SETTING...
set -euo pipefail
number=$1 data=$2
if [ ! -s "$data/myid" ]; then
  printf '%s\n' "dataDir=$data" "${@:3}" | cat zoo.cfg - >"$data/zoo.cfg"
  echo "$number" >"$data/myid"
  sync "$data/zoo.cfg" "$data/myid" "$data"
fi
exec java -Xmx128m -XX:+UseSerialGC -XX:TieredStopAtLevel=1 -Dzookeeper.nio.numWorkerThreads=2 \
  -cp 'installed/lib/*' org.apache.zookeeper.server.quorum.QuorumPeerMain "$data/zoo.cfg"
