"""Decides what a gRPC answer means. It is a success only if each of its parts is understood; all else may have happened.

Names explain most parts. Others, such as 'code: 1', are idioms if trials before the first fault show that they come with a success.
The user explains the rest in a dictionary.
"""
from __future__ import annotations

import random
import re
import sys
from typing import Any, Callable

import raftlab
import raftlab_idioms
from raftlab import LeadershipLost, Node, NotLeader
from raftlab_grpc import NoSuchKey
from raftlab_grpc_fields import Fields, Part, value_names
from raftlab_grpc_words import Meaning, is_called, meaning_of, words
from raftlab_idioms import PROBE_KEY, TRIAL_KEYS, Idioms

_CHOICES = {words(meaning.name): meaning for meaning in (
    Meaning.SUCCESS, Meaning.NO_SUCH_KEY, Meaning.IRRELEVANT, Meaning.NOT_LEADER, Meaning.OTHER_VALUE, Meaning.VALUE)}
# The wording of an answer that says its outcome in a way that needs no trial.
_CONFIRMED = "confirmed"
# The lab writes only numbers. Words or an address in their place are a message of the store.
_MESSAGE = re.compile(r"[A-Za-z]{2}|:[0-9]")


class _Answer:
    """The parts of one answer, taken together."""

    def __init__(self, parts: list[Part]) -> None:
        self.parts = parts
        self.value = next((part.value for part in self.having(Meaning.VALUE) if part.value), None)

    def having(self, *meanings: Meaning) -> list[Part]:
        return [part for part in self.parts if part.meaning in meanings]

    def is_zero(self, are_missing_keys_told: bool) -> bool:
        """The number 0 is also the default of its field, so something else must show that the key exists."""
        has_zero = self.value is None and any(part.value == 0 for part in self.having(Meaning.VALUE))
        exists = are_missing_keys_told or bool(self.having(Meaning.KEY_EXISTS))
        return has_zero and exists and not self.having(Meaning.NEGATIVE)

    def refusals(self) -> list[Part]:
        is_hint_harmless = self.having(Meaning.SUCCESS, Meaning.IS_LEADER)
        return self.having(Meaning.REFUSAL, Meaning.NOT_LEADER) + ([] if is_hint_harmless else self.having(Meaning.HINT))

    def objections(self) -> list[Part]:
        """Returns the parts that rule out a success, whatever a trial shows."""
        return self.refusals() + self.having(Meaning.FAILURE, Meaning.NO_SUCH_KEY, Meaning.OTHER_VALUE)

    def unclear(self) -> list[Part]:
        return self.having(Meaning.UNCLEAR) + ([] if self.having(Meaning.SUCCESS) else self.having(Meaning.DETAIL))

    def wording(self) -> str:
        """Returns how the answer says "success", if it is one."""
        return ", ".join(map(str, self.unclear())) or (_CONFIRMED if self.having(Meaning.SUCCESS) else "")

    def gives_reason(self, *reasons: Meaning) -> bool:
        return bool(self.having(*reasons)) and not self.refusals()

    def require_success(self, idiom: str) -> None:
        """A store that has confirmed its earlier successes must confirm this one too."""
        if self.objections() or self.wording() not in (_CONFIRMED, idiom):
            raise self.error()

    def error(self) -> Exception:
        if self.having(Meaning.NOT_LEADER):
            return NotLeader(_quoted(self.having(Meaning.NOT_LEADER)))
        if self.having(Meaning.REFUSAL):
            return LeadershipLost(_quoted(self.having(Meaning.REFUSAL)))
        parts = self.objections() + self.unclear() or self.having(Meaning.NEGATIVE) or self.parts
        return LeadershipLost(f"the answer has {_quoted(parts)}; if that is no error, add its meaning to MEANINGS in the client")


def _quoted(parts: list[Part]) -> str:
    return " and ".join(f'"{part}"' for part in dict.fromkeys(map(str, parts))) or "no field"


def _idioms() -> Idioms:
    return Idioms(*raftlab._cluster.get("idioms", ()))


def _share(node: Node, idioms: Idioms) -> None:
    node._idioms = raftlab._cluster["idioms"] = list(idioms)


class Answers:
    """Turns two functions that return gRPC answers into the client's 'read' and 'write'.

    A key of `meanings` is a part of an answer, such as "header.code: 2", or a field with any content, such as "header.code".
    """

    def __init__(self, get: Callable[[Node, str], Any], put: Callable[[Node, str, str], Any], meanings: dict[str, str]) -> None:
        self._get, self._put = get, put
        for part, meaning in meanings.items():
            if meaning not in _CHOICES:
                sys.exit(f"'{part}' has the unknown meaning '{meaning}' in MEANINGS; choose from: {', '.join(_CHOICES)}")
        self._meanings = {part: _CHOICES[meaning] for part, meaning in meanings.items()}

    def read(self, node: Node, key: str) -> Any:
        try:
            answer = self._read(node, key)
            if answer.value is None and answer.gives_reason(Meaning.NO_SUCH_KEY):
                raise NoSuchKey
        except NoSuchKey:
            if not _idioms().missing:
                _share(node, _idioms()._replace(missing=_CONFIRMED))
            return None
        self._learn(node, key, answer, "found")
        answer.require_success(_idioms().found)
        if answer.value is not None and answer.having(Meaning.NEGATIVE):
            raise answer.error()
        return 0 if answer.is_zero(bool(_idioms().missing)) else answer.value

    def write(self, node: Node, key: str, value: str) -> None:
        answer = self._changed(self._put(node, key, value))
        self._learn(node, key, answer, "written")
        answer.require_success(_idioms().written)

    def swapped(self, message: Any) -> bool:
        """Returns the result of a client's 'cas', from the answer to its call."""
        answer = self._changed(message)
        if answer.gives_reason(Meaning.OTHER_VALUE, Meaning.NO_SUCH_KEY):
            return False
        answer.require_success(_idioms().written)
        return not answer.having(Meaning.NEGATIVE)

    def _read(self, node: Node, key: str) -> _Answer:
        message = self._get(node, key)
        is_named = Meaning.VALUE in self._meanings.values()
        names = "(?!)" if is_named else value_names(message.DESCRIPTOR)
        if not names:
            sys.exit(f"the client cannot tell which field of {message.DESCRIPTOR.name} has the value; add \"FIELD\": \"value\" to MEANINGS")
        return self._answer(Fields(True, names).parts(message))

    def _changed(self, message: Any) -> _Answer:
        return self._answer(Fields(False, "value|val|v").parts(message))

    def _answer(self, parts: list[Part]) -> _Answer:
        is_confirmed = any(part.meaning is Meaning.SUCCESS for part in parts)
        return _Answer([part._replace(meaning=self._meaning(part, is_confirmed)) for part in parts])

    def _meaning(self, part: Part, is_confirmed: bool) -> Meaning:
        if str(part) in self._meanings:
            return self._meanings[str(part)]
        meaning = self._meanings.get(part.path, part.meaning)
        if meaning is not Meaning.VALUE or not _MESSAGE.search(str(part.value or "")):
            return meaning
        said = Meaning.NO_SUCH_KEY if is_called(part.value, "none|nil|null") else meaning_of(part.value)
        if said is Meaning.SUCCESS:
            return Meaning.UNCLEAR
        if said is not Meaning.DETAIL:
            return said
        # Garbage in a confirmed answer is the store's mistake, which the lab must see.
        return Meaning.VALUE if is_confirmed else Meaning.UNCLEAR

    def _learn(self, node: Node, key: str, answer: _Answer, idiom: str) -> None:
        """Finds out how this store words a success. Trials run only before the first fault."""
        wording, known = answer.wording(), _idioms()._asdict()
        if answer.objections() or wording in ("", known[idiom]):
            return
        learned = None
        if wording == _CONFIRMED and not known[idiom]:
            learned = Idioms(**{**known, idiom: wording})
        elif wording != _CONFIRMED and PROBE_KEY.fullmatch(key):
            learned = raftlab_idioms.learn(wording, lambda: self._trial(node))
        if learned:
            _share(node, learned)

    def _trial(self, node: Node) -> Idioms | None:
        """Writes a new key, and reads it back. Returns the wording of both answers if that has worked."""
        key = str(random.choice(TRIAL_KEYS))
        try:
            written = self._changed(self._put(node, key, "1"))
            found = self._read(node, key)
        except Exception:
            return None  # An error of a trial says nothing about the outcome of the request itself.
        if written.objections() or found.objections() or str(found.value) != "1":
            return None
        return Idioms(_idioms().missing, written.wording(), found.wording())
