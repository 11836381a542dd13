#!/usr/bin/env python3
"""Sends a read to Maelstrom's service lin-kv for each request after init."""

import json

import store


def before(count, request):
    if count > 0:
        message = {"src": request["dest"], "dest": "lin-kv", "body": {"type": "read", "key": "x", "msg_id": count}}
        print(json.dumps(message), flush=True)


store.run(before)
