"""Tells an error in an answer with a good status from an idiom: a store's own way to say that all is well."""
from __future__ import annotations

import re
from typing import Callable, NamedTuple

_TEXT = r'"(?:\\.|[^"\\])*"'
_ERROR_FIELD = re.compile(rf'(?i)"(?:err|errors?)"\s*:\s*({_TEXT}|\{{[^}}]*\}}|\[[^\]]*\]|[^,}}\s]*)')
_ERROR_TEXT = re.compile(r'(?is)^\s*"?err(?:or)?\b[\s:=]*(.*)')
_FALSE = re.compile(r'(?i)^\s*"?false\s*$|"(?:ok|success)"\s*:\s*false')
_EMPTY = re.compile(r'(?i)0\b.*|""|\[\s*\]|\{\s*\}')
_NO_ERROR = re.compile(r'(?i)["<\s]*(?:err(?:or)?_?)?(?:ok|none|nil|null|false|0|success|no[ _-]?err(?:or)?s?)[">\s]*')
# A write may take effect in spite of such an error, so no trial shows that the error is harmless.
_FAILURE = re.compile(r"(?i)time.?out|timed|deadline|leader|quorum|unavailable|unknown|retry|again|busy|locked")
_NO_KEY = re.compile(r"(?i)no.?(such.?)?key|not.?(found|exist)|missing|absent")
_TRIALS = 5

# The lab uses these keys only before the first fault (ClientProbes). No workload uses them, nor the keys of the trials.
PROBE_KEY = re.compile("10000000[0-9]{2}")
TRIAL_KEYS = range(1_500_000_000, 1_900_000_000)


class Idioms(NamedTuple):
    """The complaints of a store that works: for a read of a missing key, for a write, and for a read of a value."""
    missing: str = ""
    written: str = ""
    found: str = ""
    written_key: str = ""  # A key to which a trial has written 1.


def complaint(text: str) -> str:
    """Returns the parts of an answer that look like an error, or ""."""
    fields = [field for field in _ERROR_FIELD.finditer(text) if not _EMPTY.fullmatch(field[1])]
    errors = [error[0] for error in [*fields, *_ERROR_TEXT.finditer(text)] if not _NO_ERROR.fullmatch(error[1])]
    return " ".join(errors + _FALSE.findall(text)).strip()


def says_false(text: str) -> bool:
    return _FALSE.search(text) is not None


def says_no_key(text: str) -> bool:
    return _NO_KEY.search(text) is not None


def learn(seen: str, trial: Callable[[], Idioms | None]) -> Idioms | None:
    """Returns the store's idioms if this complaint is one of them in each of several trials."""
    first = None if _FAILURE.search(seen) else trial()
    if first is None or seen not in first or _FAILURE.search(" ".join(first)):
        return None
    for _ in range(_TRIALS - 1):
        other = trial()
        if other is None or other._replace(written_key=first.written_key) != first:
            return None
    return first
