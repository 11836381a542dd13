"""Calls a node's gRPC service from its .proto file, without generated code. It needs the package grpcio-tools.

    store = raftlab_grpc.Service("kv.proto", "kv.Store")
    answer = store.call(node, "Get", key=key)

'raft init' drafts such a client. It leaves the meaning of the answers to raftlab_grpc_answers.
"""
from __future__ import annotations

import importlib
import itertools
import random
import re
import sys
import tempfile
from pathlib import Path
from typing import Any

import raftlab
from raftlab_grpc_words import may_be_refusal
from raftlab_idioms import says_no_key

try:
    grpc, protoc, descriptor_pb2, message_factory = map(
        importlib.import_module, ("grpc", "grpc_tools.protoc", "google.protobuf.descriptor_pb2", "google.protobuf.message_factory"))
except ImportError as missing:
    sys.exit(f"a gRPC client needs the module {missing.name}; run 'pip install grpcio-tools', or install Debian's python3-grpc-tools")

# A store that filters duplicates needs these in each request.
CLIENT_ID = random.getrandbits(31)
_sequence = itertools.count(1)

# A retry could send a write twice, and a shared connection would outlive an error.
_OPTIONS = [("grpc.enable_retries", 0), ("grpc.enable_http_proxy", 0), ("grpc.use_local_subchannel_pool", 1)]
_NO_ERROR = re.compile(r"(?i)(\w*_)?(ok|none|success|no_?error)|0|200|")


class NoSuchKey(Exception):
    """The node has answered with the status NOT_FOUND."""


def next_number() -> int:
    return next(_sequence)


def unique_number() -> int:
    return random.getrandbits(31)


# The drafts of earlier releases call text, is_error and is_missing.
def text(message: Any, name: str) -> str:
    """Returns a field as text, and an enum by its name."""
    value, constants = getattr(message, name), message.DESCRIPTOR.fields_by_name[name].enum_type
    return str(constants.values_by_number[value].name if constants else value)


def is_error(message: Any, name: str) -> bool:
    return not _NO_ERROR.fullmatch(text(message, name))


def is_missing(message: Any, name: str) -> bool:
    """Returns whether a field says that the key does not exist, and not that the leader is unknown."""
    return _says_missing(text(message, name))


def _says_missing(words: str) -> bool:
    return says_no_key(words) and not may_be_refusal(words)


class Service:
    """A service of a .proto file, by its full name. The file's imports are searched in all folders above it, and in `imports`."""

    def __init__(self, file: str, name: str, imports: tuple[str, ...] = ()) -> None:
        self._name = name
        files = _compile((Path(sys.argv[0]).parent / file).resolve(), imports)
        self._types = message_factory.GetMessages(files)
        services = {f"{one.package}.{service.name}".lstrip("."): service for one in files for service in one.service}
        if name not in services:
            sys.exit(f"{file} has no service {name}; it has {', '.join(services) or 'none'}")
        self._methods = {method.name: method for method in services[name].method}

    def call(self, node: raftlab.Node, method: str, /, **fields: Any) -> Any:
        """Sends one request, and returns the answer. Values are converted to their fields' types. A dictionary is a nested message."""
        if method not in self._methods:
            sys.exit(f"{self._name} has no method {method}; it has {', '.join(self._methods)}")
        declared = self._methods[method]
        request = self._types[declared.input_type[1:]]()
        _fill(request, fields)
        channel = node.keep(lambda: _connect(node))
        try:
            data = channel.unary_unary(f"/{self._name}/{method}")(request.SerializeToString())
        except grpc.RpcError as error:
            words = f"{error.code().name}: {error.details()}"
            raise (NoSuchKey if error.code().name == "NOT_FOUND" and _says_missing(words) else raftlab.LeadershipLost)(words) from None
        answer = self._types[declared.output_type[1:]].FromString(data)
        node._raw = " ".join(str(answer).split()).encode()[:raftlab._RAW_BYTES_MAX]
        return answer


def _connect(node: raftlab.Node) -> Any:
    """A channel connects only with its first request. A plain connection before it shows that a dead node got none."""
    node.connect()
    node.close()
    return grpc.insecure_channel(f"{node.host}:{node.port}", _OPTIONS)


def _compile(file: Path, imports: tuple[str, ...]) -> list[Any]:
    folders = [*file.parents, *map(Path, imports), Path(str(protoc.__file__)).parent / "_proto", Path("/usr/include")]
    with tempfile.NamedTemporaryFile() as output:
        words = [f"-I{folder}" for folder in folders if folder.is_dir()]
        if protoc.main(["protoc", *words, "--include_imports", f"--descriptor_set_out={output.name}", str(file)]):
            sys.exit(f"protoc cannot read {file}; if an import is missing, name its folder in Service(…, imports=('folder',))")
        return list(descriptor_pb2.FileDescriptorSet.FromString(output.read()).file)


def _fill(message: Any, fields: dict[str, Any]) -> None:
    for name, value in fields.items():
        field = message.DESCRIPTOR.fields_by_name.get(name)
        if field is None:
            sys.exit(f"{message.DESCRIPTOR.name} has no field {name}; it has {', '.join(message.DESCRIPTOR.fields_by_name)}")
        if isinstance(value, dict):
            _fill(getattr(message, name), value)
        elif isinstance(value, list):
            getattr(message, name).extend(_converted(field, one) for one in value)
        else:
            setattr(message, name, _converted(field, value))


def _converted(field: Any, value: Any) -> Any:
    if field.type == field.TYPE_BYTES:
        return value if isinstance(value, bytes) else str(value).encode()
    if field.type == field.TYPE_STRING:
        return str(value)
    if isinstance(value, str):
        return field.enum_type.values_by_name[value].number if field.enum_type else int(value)
    return value
