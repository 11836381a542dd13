from typing import Any

import psycopg  # type: ignore
import raftlab


def run(node: raftlab.Node, sql: str, *values: str) -> Any:
    connection = node.keep(lambda: psycopg.connect(host=node.host, port=node.port, user="lab", dbname="postgres", autocommit=True))
    try:
        return connection.execute(sql, values)
    except (psycopg.errors.SerializationFailure, psycopg.errors.DeadlockDetected) as conflict:
        connection.execute("rollback")
        raise raftlab.Aborted(conflict.sqlstate)


def txn(node: raftlab.Node, steps: list[tuple[str, str, str]]) -> list[list[str]]:
    append = "insert into lists values (%s, array[%s]) on conflict (k) do update set v = lists.v || excluded.v"
    read = "select coalesce((select v from lists where k = %s), '{}')"
    run(node, "begin")
    answers = [run(node, read, key) if kind == "r" else run(node, append, key, element) for kind, key, element in steps]
    run(node, "commit")
    return [answer.fetchone()[0] for answer in answers if answer.description]


raftlab.serve(txn=txn, after_first_start=lambda node: run(node, "create table if not exists lists (k text primary key, v text[])"))
