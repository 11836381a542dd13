"""Takes a gRPC answer apart, and gives each field a meaning. A default value counts too, because a refusal may set nothing."""
from __future__ import annotations

import os
import re
from typing import Any, Iterator, NamedTuple

from raftlab_grpc_words import Meaning, gist, is_called, is_hint, may_be_refusal, meaning_of, names_error, words

# The names of the field with a key's value, the likeliest first.
_VALUE_NAMES = ("value|val|v", "data|result|response|reply|output|payload|content", "message|msg")
_HOLDER = r"(kvs?|keyvalues?|pair|entry|item|record|found|data|payload)"
_STATUS = r"\w*(status|code|result|outcome|state|verdict|ret|rc|reason)"
_ENVELOPE = r"\w*(header|base|meta|metadata|common|resp|response|reply)"
_PROSE = r"message|msg|info|details?|description|text"
_POSITION = r"\w*(index|revision|version)"
_BOOKKEEPING = (r"key|more|count|lease|ttl|\w*term|\w*timestamp|(created|updated|modified)at|(seq|sequence|serial)(id|no|num|number)?"
                r"|(cluster|member|node|server|client|request|req|session)id|(prev|previous|old)(kv|value|val)"
                r"|(latency|elapsed|duration|took)\w*")
_DEPTH_MAX = 6
_TEXT_CHARS_MAX = 100


class Part(NamedTuple):
    """One field of an answer. Only a text or a number has a value."""
    path: str
    text: str
    meaning: Meaning
    value: Any = None

    def __str__(self) -> str:
        return f"{self.path}: {self.text}"


def value_names(descriptor: Any) -> str:
    """Returns a pattern for the name of the field that has the value, or "" if the answer has no such field."""
    names = list(_scalar_names(descriptor, 0))
    return next((pattern for pattern in _VALUE_NAMES if any(is_called(name, pattern) for name in names)), "")


def _scalar_names(descriptor: Any, depth: int) -> Iterator[str]:
    for field in descriptor.fields:
        if field.message_type and not _is_wrapper(field.message_type):
            if depth < _DEPTH_MAX and not _is_bad_news(field.name):
                yield from _scalar_names(field.message_type, depth + 1)
        elif not field.enum_type and field.type != field.TYPE_BOOL:
            yield field.name


def _is_wrapper(descriptor: Any) -> bool:
    return re.fullmatch(r"google\.protobuf\.\w+Value", descriptor.full_name) is not None and "value" in descriptor.fields_by_name


def _is_bad_news(name: str) -> bool:
    return meaning_of(name) not in (Meaning.SUCCESS, Meaning.DETAIL) or is_hint(name)


def _is_list(field: Any) -> bool:
    return bool(field.is_repeated if hasattr(field, "is_repeated") else field.label == field.LABEL_REPEATED)


class Fields:
    """Reads the answers to one kind of request."""

    def __init__(self, is_read: bool, value_pattern: str) -> None:
        self._is_read = is_read
        self._value_pattern = value_pattern

    def parts(self, answer: Any) -> list[Part]:
        known = type(answer)()
        known.CopyFrom(answer)
        known.DiscardUnknownFields()
        parts = list(self._message(answer, ""))
        if known.SerializePartialToString() != answer.SerializePartialToString():
            parts.append(Part("fields", "not in the .proto file", Meaning.UNCLEAR))
        return parts

    def _message(self, message: Any, prefix: str) -> Iterator[Part]:
        present = {field.name for field, _ in message.ListFields()}
        choices = [choice for choice in message.DESCRIPTOR.oneofs if len(choice.fields) > 1]
        for choice in choices:
            if not message.WhichOneof(choice.name) and not all(_is_bad_news(field.name) for field in choice.fields):
                yield Part(prefix + choice.name, "not set", Meaning.FAILURE)
        alternatives = {field.name for choice in choices for field in choice.fields}
        for field in message.DESCRIPTOR.fields:
            path, content = prefix + field.name, getattr(message, field.name)
            if field.name in alternatives:
                if field.name in present:
                    yield from self._chosen(field, path, content)
            elif _is_list(field):
                yield from self._list(field, path, content)
            else:
                yield from self._field(field, path, content, field.name in present)

    def _chosen(self, field: Any, path: str, content: Any) -> Iterator[Part]:
        """The member of a oneof says something by its name alone, even if it is empty."""
        meaning = meaning_of(field.name)
        if is_hint(field.name):
            meaning = Meaning.REFUSAL
        elif meaning is Meaning.DETAIL:
            is_result = not gist(field.name) or is_called(field.name, f"{_HOLDER}|{_POSITION}")
            meaning = Meaning.IRRELEVANT if is_result else Meaning.UNCLEAR
        yield Part(path, "set", meaning)
        yield from self._field(field, path, content, True)

    def _list(self, field: Any, path: str, elements: Any) -> Iterator[Part]:
        if len(elements) == 1 and not (field.message_type and field.message_type.GetOptions().map_entry):
            yield from self._field(field, path, elements[0], True)
        elif elements:
            is_value = is_called(field.name, f"{_HOLDER}|values?")
            yield Part(path, "several", Meaning.FAILURE if is_value or _is_bad_news(field.name) else Meaning.DETAIL)

    def _field(self, field: Any, path: str, content: Any, is_present: bool) -> Iterator[Part]:
        name = field.name
        if is_called(name, _BOOKKEEPING):
            return
        if field.enum_type:
            yield from _constant(field, path, content, is_present)
        elif not field.message_type:
            yield from self._scalar(name, path, content, is_present)
        elif _is_wrapper(field.message_type):
            yield from self._scalar(name, path, content.value, is_present)
        elif is_present:
            yield from self._nested(name, path, content)
        else:
            yield from self._absent(name, path, content)

    def _nested(self, name: str, path: str, message: Any) -> Iterator[Part]:
        if is_hint(name):
            yield Part(path, "set", Meaning.HINT)
            return
        inner = list(self._message(message, path + "."))
        meaning = meaning_of(name)
        is_denied = meaning is Meaning.FAILURE and any(part.meaning is Meaning.SUCCESS for part in inner)
        if meaning is not Meaning.DETAIL and not is_denied:
            yield Part(path, "set", meaning)
        elif not inner and gist(name) and not is_called(name, f"{_HOLDER}|{_ENVELOPE}"):
            yield Part(path, "set", Meaning.UNCLEAR)
        yield from inner

    def _absent(self, name: str, path: str, default: Any) -> Iterator[Part]:
        if _is_bad_news(name):
            return
        if meaning_of(name) is Meaning.SUCCESS:
            yield Part(path, "not set", Meaning.FAILURE)
        elif is_called(name, f"{_STATUS}|{_ENVELOPE}") and path.count(".") < _DEPTH_MAX:
            yield from self._message(default, path + ".")
        elif not self._is_read:
            yield Part(path, "not set", Meaning.DETAIL)

    def _scalar(self, name: str, path: str, content: Any, is_present: bool) -> Iterator[Part]:
        if isinstance(content, bool):
            yield Part(path, str(content).lower(), _flag(name, content))
            return
        plain = content.decode(errors="backslashreplace") if isinstance(content, bytes) else content
        text = str(plain)[:_TEXT_CHARS_MAX] if plain != "" else "empty"
        if is_called(name, self._value_pattern):
            yield Part(path, text, Meaning.VALUE, plain)
            if is_present:
                yield Part(path, text, Meaning.KEY_EXISTS)
        elif is_hint(name):
            yield Part(path, text, Meaning.HINT if is_present else Meaning.IRRELEVANT, plain)
        elif isinstance(plain, str):
            if is_called(name, _PROSE) and " " in text:
                text = re.sub("[0-9]+", "N", text)  # A sentence may repeat the key and the value.
            yield Part(path, text, _text(name, plain), plain)
        else:
            yield Part(path, text, self._number(name, plain), plain)

    def _number(self, name: str, number: float) -> Meaning:
        if may_be_refusal(name):
            return Meaning.REFUSAL if number else Meaning.IRRELEVANT
        if names_error(name):
            return Meaning.UNCLEAR if number else Meaning.IRRELEVANT
        if is_called(name, _STATUS) or meaning_of(name) is not Meaning.DETAIL:
            # 0 means success in some stores, and failure in others.
            return Meaning.SUCCESS if number == 200 else Meaning.UNCLEAR
        if is_called(name, _POSITION) and (number > 0 or self._is_read and number == 0):
            return Meaning.IRRELEVANT
        return Meaning.DETAIL


def _flag(name: str, is_true: bool) -> Meaning:
    core, meaning = gist(name), meaning_of(name)
    if core in ("leader", "amleader"):
        return Meaning.IS_LEADER if is_true else Meaning.REFUSAL
    if re.fullmatch("(not|wrong|no)leader|redirect(ed)?", core):
        return Meaning.REFUSAL if is_true else Meaning.IS_LEADER
    if re.fullmatch("found|exists?|present", core) or is_called(name, "has(value|key)"):
        return Meaning.KEY_EXISTS if is_true else Meaning.NEGATIVE
    if core == "swapped":
        return Meaning.SUCCESS if is_true else Meaning.NEGATIVE
    if core in ("created", "updated", "existed", "duplicate"):
        return Meaning.IRRELEVANT
    if re.fullmatch("(no)?(err|error)|failed|failure|timeout|timedout|retry|rejected|refused|stale", core):
        is_good = is_true == core.startswith("no")
        return Meaning.IRRELEVANT if is_good else Meaning.FAILURE if names_error(name) else Meaning.REFUSAL
    if meaning is Meaning.SUCCESS or is_called(name, "status|result|value|verdict|accepted"):
        return Meaning.SUCCESS if is_true else Meaning.FAILURE
    if meaning in (Meaning.NO_SUCH_KEY, Meaning.OTHER_VALUE):
        return meaning if is_true else Meaning.IRRELEVANT
    # The polarity is unknown: 'false' may be the refusal, as in 'has_quorum'.
    return Meaning.UNCLEAR


def _text(name: str, text: str) -> Meaning:
    is_status = is_called(name, _STATUS) and not _is_bad_news(name) and not is_called(name, r"\w*reason")
    if not text:
        return Meaning.DETAIL if is_status else Meaning.IRRELEVANT
    if may_be_refusal(name):
        return Meaning.REFUSAL
    meaning = meaning_of(text)
    if meaning is Meaning.DETAIL and names_error(name):
        return Meaning.IRRELEVANT if is_called(text, "none|nil|null") else Meaning.UNCLEAR
    return Meaning.UNCLEAR if meaning is Meaning.DETAIL and is_status else meaning


def _constant(field: Any, path: str, number: int, is_present: bool) -> Iterator[Part]:
    constants = field.enum_type.values_by_number
    if number not in constants:
        yield Part(path, str(number), Meaning.FAILURE)
        return
    names = [constant.name for constant in field.enum_type.values]
    name = constants[number].name
    # By convention, all constants begin with the name of their type.
    prefix = os.path.commonprefix(names).rpartition("_")[0] if len(names) > 1 else ""
    short = name[len(prefix):] if words(prefix) == words(field.enum_type.name) or len(prefix) <= 3 else name
    meaning = meaning_of(short)
    if is_called(short, "none|nil|unspecified") and (names_error(field.name) or names_error(field.enum_type.name)):
        has_success = any(meaning_of(other) is Meaning.SUCCESS for other in names if other != name)
        meaning = Meaning.DETAIL if has_success else Meaning.IRRELEVANT
    elif meaning is Meaning.DETAIL:
        meaning = Meaning.KEY_EXISTS if gist(short) == "found" else Meaning.UNCLEAR
    elif not is_present:
        # A default value proves nothing: the server may have refused in another field.
        meaning = {Meaning.SUCCESS: Meaning.IRRELEVANT, Meaning.NO_SUCH_KEY: Meaning.NEGATIVE,
                   Meaning.OTHER_VALUE: Meaning.NEGATIVE}.get(meaning, meaning)
    yield Part(path, name, meaning)
    if any(re.search("(not|wrong|no) ?leader|redirect", words(other)) for other in names if other != name):
        yield Part(path, name, Meaning.IS_LEADER)
