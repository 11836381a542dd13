"""The clients for stores that speak plain HTTP or Redis's protocol. The arguments are the lab's own options; see docs/clients.md."""
from __future__ import annotations

import json
import re
import sys
from urllib.parse import quote

import raftlab
from raftlab import Aborted, LeadershipLost, Node, NotLeader, NotSupported

IS_REDIS = "--redis" in sys.argv[1:]
words = [word for word in sys.argv[1:] if word != "--redis"]
options = dict(zip(words[::2], words[1::2]))

# Answers that send the client to another node. The statuses 302 and 303 may also follow a success.
REDIRECTS = "301|307|308"
REDIS_REDIRECTS = r"^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|NOLEADER|NOTLEADER|READONLY|LOADING|MASTERDOWN|NOREPLICAS)\b"
# Redis sends these before it runs a command. Stores built on Raft also send the others after a write has reached their log.
REDIS_REFUSALS = r"^(READONLY|LOADING|MASTERDOWN|NOREPLICAS)\b"
REDIS_CAS = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) return 1 end return 0"

# Without --http-ok, such a text is not a success, whatever its status.
USUAL_ERRORS = r'(?i)^\s*"?(err(or)?\b|false\s*$)|"(err|errors?)"\s*:(?!\s*(null|false|0\b|""|\[\s*\]|\{\s*\}))|"(ok|success)"\s*:\s*false'


def alternatives(pattern: str) -> list[str]:
    """Splits a regular expression at each '|' that is outside of groups. A group around the whole expression does not count."""
    depth, cuts, ends_of_groups = 0, [-1], []
    for token in re.finditer(r"\\.|\[\^?\]?(?:\\.|[^\]])*\]|[()|]", pattern):
        depth += {"(": 1, ")": -1}.get(token[0], 0)
        if depth == 0 and token[0] == "|":
            cuts.append(token.start())
        elif depth == 0 and token[0] == ")":
            ends_of_groups.append(token.end())
    opening = re.match(r"\((\?:|(?!\?))", pattern)
    if opening and ends_of_groups[0] == len(pattern):
        return alternatives(pattern[opening.end():-1])
    return [pattern[cut + 1:end] for cut, end in zip(cuts, cuts[1:] + [len(pattern)])]


def for_status(alternative: str) -> str:
    """Makes a pattern such as '503' or '5..' match only the status, and never a value or a revision in the text."""
    bare = re.sub(r"(?<=[0-9]{3}) *, *", "|", alternative.strip())
    is_status = re.fullmatch(r"(\\[db]|[^A-Za-z\\])+", bare) and any(re.fullmatch(bare, str(code)) for code in range(200, 600))
    return "^(?:" + bare.replace("$", "") + ")(?= )" if is_status else alternative


def answers(option: str, default: str) -> re.Pattern[str]:
    """Returns the pattern of an option. An empty pattern matches no answer."""
    pattern = options.get(option, default) or "(?!)"
    try:
        compiled = re.compile(pattern)
        if IS_REDIS:
            return compiled
        parts = alternatives(re.sub(r"^\(\?[a-z]+\)", "", pattern))
        changed = [for_status(part) for part in parts]
        return compiled if changed == parts else re.compile("|".join(changed), compiled.flags)
    except re.error as error:
        sys.exit(f"{option} '{pattern}' is not a regular expression of Python ({error}); correct it")


ELSEWHERE = answers("", REDIS_REDIRECTS if IS_REDIS else REDIRECTS)
NOT_LEADER = answers("--not-leader", REDIS_REFUSALS if IS_REDIS else REDIRECTS)
MISSING = answers("--http-missing", "404")
# The placeholder of --http-cas that names the header or the JSON field in which the answer to a read has the key's version.
VERSION = re.search(r"\{(version:([\w.-]+))\}", options.get("--http-cas", ""))
UNEQUAL = answers("--http-unequal", "404|409|412" + (r"|^200 false\s*$" if VERSION else ""))
OK = answers("--http-ok", "")

# The requests whose successes have had a text.
answered_with_text: set[str] = set()


def require_leader(answer: str) -> None:
    if NOT_LEADER.search(answer):
        raise NotLeader(answer[:200])
    if ELSEWHERE.search(answer):
        raise LeadershipLost(answer[:200])


def http(node: Node, option: str, **fields: str) -> tuple[str, str]:
    """Returns the whole answer, which begins with its status, and its text alone."""
    method, path, *body = options[option].split(None, 2)

    def filled(text: str, is_path: bool) -> str:
        return re.sub(r"\{([\w:.-]+)\}",
                      lambda m: m[0] if m[1] not in fields else quote(fields[m[1]], "") if is_path else fields[m[1]], text)

    status, text = node.http(method, filled(path, True), filled(body[0], False) if body else None)
    if node._answer_may_be_cut and option in answered_with_text:
        raise ConnectionResetError("the node closed the connection before the text of its answer")
    require_leader(f"{status} {text}")
    return f"{status} {text}", text


def require_success(answer: str, text: str, is_value: bool = False) -> None:
    """If the text is nothing but a value of the lab, a status from 200 to 299 is enough."""
    if not answer.startswith("2"):
        advice = "if that means 'not the leader' or 'no such key', say so with --not-leader or --http-missing"
    elif "--http-ok" in options:
        advice = "" if is_value or OK.search(answer) else "that does not match --http-ok"
    else:
        advice = "that looks like an error; if it is a success, say so with --http-ok" if re.search(USUAL_ERRORS, text) else ""
    if advice:
        raise OSError(f"the node answered {answer[:200].strip()} ({advice})")


def field(text: str, path: str) -> object:
    """A missing field is an error: the answer may be a refusal with the status 200."""
    found = json.loads(text)
    for name in path.split("."):
        found = found[int(name) if isinstance(found, list) else name]
    return found


def http_read(node: Node, key: str) -> object:
    return value_in(*http(node, "--http-read", key=key))


def value_in(answer: str, text: str) -> object:
    if MISSING.search(answer):
        return None
    require_success(answer, text, re.fullmatch(r'\s*"?[0-9]+"?\s*', text) is not None)
    if "--http-field" not in options:
        return json.loads(text) if re.fullmatch(r'\s*("[^"]*"|null)\s*', text) else text.strip()
    return field(text, options["--http-field"])


def require_written(option: str, answer: str, text: str) -> None:
    require_success(answer, text)
    if text:
        answered_with_text.add(option)


def http_write(node: Node, key: str, value: str) -> None:
    require_written("--http-write", *http(node, "--http-write", key=key, value=value))


def version_of(node: Node, key: str, old: str, place: str) -> str | None:
    """Reads a key, and returns its version if it has this value. Nothing is written yet, so each error is a clear failure."""
    try:
        answer, text = http(node, "--http-read", key=key)
        found = value_in(answer, text)
    except Exception as error:
        raise NotLeader(f"the read before the compare-and-set failed: {error}") from error
    if node._answer_may_be_cut:
        raise Aborted("the answer to the read before the compare-and-set may be cut off")
    if str(found) != old:
        return None
    try:
        return node.answer_headers.get(place.lower()) or str(field(text, place))
    except (ValueError, LookupError, TypeError):
        sys.exit(f"the answer to --http-read has no header and no JSON field '{place}'; correct {{version:{place}}} in --http-cas")


def http_cas(node: Node, key: str, old: str, new: str) -> bool:
    fields = {"key": key, "old": old, "value": new}
    if VERSION:
        version = version_of(node, key, old, VERSION[2])
        if version is None:
            return False
        fields[VERSION[1]] = version
    answer, text = http(node, "--http-cas", **fields)
    if UNEQUAL.search(answer):
        if VERSION:
            # The newer version may have the same value, so this says nothing about the comparison.
            raise Aborted("the key got another version meanwhile")
        return False
    require_written("--http-cas", answer, text)
    return True


def redis(node: Node, *command: str) -> str | None:
    parts = [word.encode() for word in command]
    node.send(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts))
    line = node.receive_line()
    if line.startswith("-"):
        require_leader(line[1:])
        raise (NotSupported if "unknown command" in line.lower() else OSError)(line[1:])
    if line.startswith("$"):
        return None if line == "$-1" else node.receive(int(line[1:]) + 2)[:-2].decode()
    if line != "_" and (len(line) < 2 or line[0] not in "+:"):
        raise OSError(f"{command[0]} answered {line}")
    return None if line == "_" else line[1:]


def redis_write(node: Node, key: str, value: str) -> None:
    answer = redis(node, "SET", key, value)
    if answer != "OK":
        raise OSError(f"SET answered {answer}")


def redis_cas(node: Node, key: str, old: str, new: str) -> bool:
    answer = redis(node, "EVAL", REDIS_CAS, "1", key, old, new)
    if answer not in ("0", "1"):
        raise OSError(f"EVAL answered {answer}")
    return answer == "1"


if IS_REDIS:
    raftlab.serve(read=lambda node, key: redis(node, "GET", key), write=redis_write, cas=redis_cas)
else:
    import raftlab_http  # noqa: F401  The import is slow, so it must not count against the first request's timeout.
    raftlab.serve(read=http_read, write=http_write, cas=http_cas if "--http-cas" in options else None)
