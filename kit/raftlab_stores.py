"""The clients for stores that speak plain HTTP or Redis's protocol. The arguments are the lab's own options; see docs/clients.md."""
from __future__ import annotations

import json
import random
import re
import sys
import time
from urllib.parse import quote

import raftlab
import raftlab_idioms
from raftlab import Aborted, LeadershipLost, Node, NotLeader, NotSupported
from raftlab_idioms import PROBE_KEY, TRIAL_KEYS, Idioms, complaint

IS_REDIS = "--redis" in sys.argv[1:]
words = [word for word in sys.argv[1:] if word != "--redis"]
options = dict(zip(words[::2], words[1::2]))

# Answers that send the client to another node. The statuses 302 and 303 may also follow a success.
REDIRECTS = "301|307|308"
REDIS_REDIRECTS = r"^(MOVED|ASK|TRYAGAIN|CLUSTERDOWN|NOLEADER|NOTLEADER|READONLY|LOADING|MASTERDOWN|NOREPLICAS)\b"
# Redis sends these before it runs a command. Stores built on Raft also send the others after a write has reached their log.
REDIS_REFUSALS = r"^(READONLY|LOADING|MASTERDOWN|NOREPLICAS)\b"
REDIS_CAS = "if redis.call('get', KEYS[1]) == ARGV[1] then redis.call('set', KEYS[1], ARGV[2]) return 1 end return 0"

TRIAL_READS, TRIAL_PAUSE_SECONDS = 20, 0.025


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


def describes_only_texts(option: str) -> bool:
    """Returns whether an option has a pattern, and that pattern says nothing about statuses."""
    pattern = options.get(option, "")
    return bool(pattern) and not IS_REDIS and not re.search(r"(?<![0-9])[2-5][0-9.[\\]", pattern)


ELSEWHERE = answers("", REDIS_REDIRECTS if IS_REDIS else REDIRECTS)
NOT_LEADER = answers("--not-leader", REDIS_REFUSALS if IS_REDIS else REDIRECTS)
KEEPS_REDIRECTS = describes_only_texts("--not-leader")
MISSING = answers("--http-missing", "404")
# The placeholder of --http-cas that names the header or the JSON field in which the answer to a read has the key's version.
VERSION = re.search(r"\{(version:([\w.-]+))\}", options.get("--http-cas", ""))
UNEQUAL = answers("--http-unequal", "404|409|412" + (r"|^200 false\s*$" if VERSION else ""))
OK = answers("--http-ok", "")

# The requests whose successes have had a text.
answered_with_text: set[str] = set()
# The nodes that have confirmed a write. Such a node may redirect a later write that is in its log already.
leaders: set[str] = set()


class UnknownError(LeadershipLost):
    """Followers refuse in many words, and a deposed leader may use the same for a write that is in its log."""


def excerpt(answer: str) -> str:
    return answer if len(answer) <= 200 else answer[:200] + "…"


def require_leader(node: Node, answer: str) -> None:
    if NOT_LEADER.search(answer):
        raise NotLeader(excerpt(answer))
    if ELSEWHERE.search(answer):
        did_nothing = KEEPS_REDIRECTS and node.name not in leaders
        raise (NotLeader if did_nothing else LeadershipLost)(excerpt(answer))


def http(node: Node, option: str, **fields: str) -> tuple[str, str]:
    """Returns the whole answer, which begins with its status, and its text alone."""
    method, path, *body = options[option].split(None, 2)

    def filled(text: str, is_path: bool) -> str:
        return re.sub(r"\{([\w:.-]+)\}",
                      lambda m: m[0] if m[1] not in fields else quote(fields[m[1]], "") if is_path else fields[m[1]], text)

    status, text = node.http(method, filled(path, True), filled(body[0], False) if body else None)
    if node._answer_may_be_cut and option in answered_with_text:
        raise ConnectionResetError("the node closed the connection before the text of its answer")
    require_leader(node, f"{status} {text}")
    return f"{status} {text}", text


def idioms() -> Idioms:
    return Idioms(*raftlab._cluster.get("idioms", ()))


def trial(node: Node) -> Idioms | None:
    """Reads a new key, writes it, and reads it back. Returns the complaints if all of that has worked."""
    key = str(random.choice(TRIAL_KEYS))
    answer, text = http(node, "--http-read", key=key)
    missing = ""
    if not MISSING.search(answer):
        if not answer.startswith("2") or content(text) not in (None, ""):
            return None
        missing = complaint(text).replace(key, "{key}")
    answer, written = http(node, "--http-write", key=key, value="1")
    if not answer.startswith("2"):
        return None
    for _ in range(TRIAL_READS):
        answer, text = http(node, "--http-read", key=key)
        if answer.startswith("2") and not MISSING.search(answer) and str(content(text)) == "1":
            return Idioms(missing, complaint(written), complaint(text), key)
        time.sleep(TRIAL_PAUSE_SECONDS)
    return None


def learn_idioms(node: Node, key: str, answer: str, text: str) -> None:
    """Finds out before the first fault whether an answer only looks like an error."""
    if "--http-ok" in options or not PROBE_KEY.fullmatch(key) or not answer.startswith("2"):
        return
    seen = complaint(text).replace(key, "{key}")
    if not seen or seen in idioms():
        return
    try:
        learned = raftlab_idioms.learn(seen, lambda: trial(node))
    except Exception:
        return  # An error of a trial says nothing about the outcome of the request itself.
    if learned:
        node._idioms = raftlab._cluster["idioms"] = list(learned)


def require_success(answer: str, is_error: bool, is_value: bool = False) -> None:
    """If the text is nothing but a value of the lab, a status from 200 to 299 is enough."""
    if not answer.startswith("2"):
        advice = "if that means 'not the leader' or 'no such key', say so with --not-leader or --http-missing"
    elif "--http-ok" in options:
        advice = "" if is_value or OK.search(answer) else "that does not match --http-ok"
    else:
        advice = "that looks like an error; if it is a success, say so with --http-ok" if is_error else ""
    if advice:
        raise UnknownError(f"the node answered {excerpt(answer).strip()} ({advice})")


def field(text: str, path: str) -> object:
    """A missing field is an error: the answer may be a refusal with the status 200."""
    found = json.loads(text)
    for name in path.split("."):
        found = found[int(name) if isinstance(found, list) else name]
    return found


def http_read(node: Node, key: str) -> object:
    return value_in(node, key, *http(node, "--http-read", key=key))


def value_in(node: Node, key: str, answer: str, text: str) -> object:
    if MISSING.search(answer):
        return None
    learn_idioms(node, key, answer, text)
    said = complaint(text)
    if said and said == idioms().missing.replace("{key}", key) and answer.startswith("2") and content(text) in (None, ""):
        if raftlab_idioms.says_no_key(said) or serves_but_repeats(node, key, said):
            return None
    require_success(answer, said not in ("", idioms().found), re.fullmatch(r'\s*"?[0-9]+"?\s*', text) is not None)
    return content(text)


def serves_but_repeats(node: Node, key: str, said: str) -> bool:
    """A vague idiom such as '"ok":false' may also be a refusal. So the node must show a key that exists, and then say the same again."""
    if str(content(http(node, "--http-read", key=idioms().written_key)[1])) != "1":
        return False
    text = http(node, "--http-read", key=key)[1]
    return complaint(text) == said and content(text) in (None, "")


def content(text: str) -> object:
    if "--http-field" not in options:
        return json.loads(text) if re.fullmatch(r'\s*("[^"]*"|null)\s*', text) else text.strip()
    return field(text, options["--http-field"])


def require_written(node: Node, option: str, answer: str, text: str) -> None:
    may_be_unequal = option == "--http-cas" and raftlab_idioms.says_false(text)
    require_success(answer, may_be_unequal or complaint(text) not in ("", idioms().written))
    leaders.add(node.name)
    if text:
        answered_with_text.add(option)


def http_write(node: Node, key: str, value: str) -> None:
    answer, text = http(node, "--http-write", key=key, value=value)
    learn_idioms(node, key, answer, text)
    require_written(node, "--http-write", answer, text)


def version_of(node: Node, key: str, old: str, place: str) -> str | None:
    """Reads a key, and returns its version if it has this value. Nothing is written yet, so each error is a clear failure."""
    try:
        answer, text = http(node, "--http-read", key=key)
        found = value_in(node, key, answer, text)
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
    require_written(node, "--http-cas", answer, text)
    return True


def redis(node: Node, *command: str) -> str | None:
    parts = [word.encode() for word in command]
    node.send(b"*%d\r\n" % len(parts) + b"".join(b"$%d\r\n%s\r\n" % (len(part), part) for part in parts))
    line = node.receive_line()
    if line.startswith("-"):
        require_leader(node, line[1:])
        raise (NotSupported if "unknown command" in line.lower() else UnknownError)(line[1:])
    if line.startswith("$"):
        return None if line == "$-1" else node.receive(int(line[1:]) + 2)[:-2].decode()
    if line != "_" and (len(line) < 2 or line[0] not in "+:"):
        raise OSError(f"{command[0]} answered {line}")
    return None if line == "_" else line[1:]


def redis_write(node: Node, key: str, value: str) -> None:
    answer = redis(node, "SET", key, value)
    if answer != "OK":
        raise OSError(f"SET answered {answer}")


def redis_delete(node: Node, key: str) -> None:
    answer = redis(node, "DEL", key)
    if answer not in ("0", "1"):
        raise OSError(f"DEL answered {answer}")


def redis_cas(node: Node, key: str, old: str, new: str) -> bool:
    answer = redis(node, "EVAL", REDIS_CAS, "1", key, old, new)
    if answer not in ("0", "1"):
        raise OSError(f"EVAL answered {answer}")
    return answer == "1"


if IS_REDIS:
    raftlab.serve(read=lambda node, key: redis(node, "GET", key), write=redis_write, cas=redis_cas, delete=redis_delete)
else:
    import raftlab_http  # noqa: F401  The import must not count against the first request's timeout.
    raftlab.serve(read=http_read, write=http_write, cas=http_cas if "--http-cas" in options else None)
