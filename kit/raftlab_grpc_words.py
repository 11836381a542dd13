"""Says what the names and texts in a gRPC answer mean.

A good meaning needs a match of the whole name or text. One word is enough for a bad meaning.
"""
from __future__ import annotations

import re
from enum import Enum, auto


class Meaning(Enum):
    """What one part of an answer says about the request."""
    IRRELEVANT = auto()
    VALUE = auto()
    SUCCESS = auto()
    IS_LEADER = auto()  # The field could have said "not the leader", and does not.
    KEY_EXISTS = auto()
    NO_SUCH_KEY = auto()
    OTHER_VALUE = auto()  # A compare-and-set has found another value.
    NEGATIVE = auto()  # One of the last two, but by a default value, which a refusal has too.
    DETAIL = auto()  # An unknown text or number, which cannot contradict a clear success.
    HINT = auto()  # The name of the leader. Some stores send it only with a refusal, others always.
    UNCLEAR = auto()
    FAILURE = auto()  # It gives no reason, so another field may say "no such key".
    REFUSAL = auto()
    NOT_LEADER = auto()  # The user promises that the request never takes effect.


_WORD = re.compile(r"[A-Z]+(?![a-z])|[A-Z]?[a-z]+")
_FILLERS = frozenset("""a been cas code e get has is k key kv msg op operation put rc read reply request res resp response result ret
    return rpc set status the type value was write""".split())
_SUCCESS = re.compile(r"(ok|okay|succ|success|successful|successfully|succeed|succeeded|done|committed|applied|stored|written|saved"
                      r"|updated|created|completed?|ack|acked|acknowledged)+")
_NO_ERROR = re.compile(r"no(err|error)|(err|error)(none|nil|null|ok|success)")
_NO_SUCH_KEY = re.compile(r"(err|error|fail|failed|failure)?(notfound|(does)?notexists?|nonexistent|missing|absent)")
_NO_KEY = re.compile(r"\b(no (such )?(key|value)|nokey|nosuchkey|notfound)\b")
_OTHER_VALUE = re.compile(r"(err|error)?(mismatch|(compare|comparison|precondition)(failed|mismatch))")
_REFUSAL = re.compile(r"leader|follower|candidate|redirect|forward|quorum|majority|elect|time ?out|timed|deadline|unavailable|retry"
                      r"|again|busy|refus|reject|denied|stale|pending|queued|uncommitted|shut ?(ting )?down|wrong|not ready")
_ERROR = re.compile(r"\b(err|errs|errno|errmsg|errcode|errors?|fail|failed|failure|exception|fault|problem)\b")
_DOUBT = re.compile(r"\b(not|no|cannot|unable|unknown|invalid|lost|abort|aborted|partial|partially)\b")
_HINT = re.compile(r"(current|known|new|last)?(leader|master|primary)(hint|id|addr|address|host|port|name|node|url|index|info)*|hint")


def words(text: str) -> str:
    """Splits a text or a name in any style into words of lower case. Numbers and signs are left out."""
    return " ".join(_WORD.findall(text)).lower()


def gist(text: str) -> str:
    """Returns the words that carry the meaning, without spaces: "ok" for "STATUS_CODE_OK"."""
    return "".join(word for word in words(text).split() if word not in _FILLERS)


def is_called(name: str, pattern: str) -> bool:
    return re.fullmatch(pattern, words(name).replace(" ", "")) is not None


def is_hint(name: str) -> bool:
    return _HINT.fullmatch(gist(name)) is not None


def names_error(text: str) -> bool:
    return _ERROR.search(words(text)) is not None


def may_be_refusal(text: str) -> bool:
    return _REFUSAL.search(words(text)) is not None


def meaning_of(text: str) -> Meaning:
    """Returns the meaning of a constant, a text or a field's name. It is DETAIL if no word suggests one."""
    core = gist(text)
    if may_be_refusal(text):
        return Meaning.REFUSAL
    if _SUCCESS.fullmatch(core) or _NO_ERROR.fullmatch(core):
        return Meaning.SUCCESS
    if _NO_SUCH_KEY.fullmatch(core) or _NO_KEY.search(words(text)):
        return Meaning.NO_SUCH_KEY
    if _OTHER_VALUE.fullmatch(core):
        return Meaning.OTHER_VALUE
    return Meaning.FAILURE if names_error(text) or _DOUBT.search(words(text)) else Meaning.DETAIL
