#!/bin/sh
[ -e "{data}/PG_VERSION" ] || installed/bin/initdb --auth trust --username lab "{data}"
exec installed/bin/postgres -D "{data}" -k "" -c default_transaction_isolation="${ISOLATION:-serializable}" \
  -c synchronous_commit="${SYNC:-on}" -c deadlock_timeout=20ms
