"""Encodes the session's messages. The types are built at run time, because generated code works only with some releases of protobuf."""

from typing import Any

from google.protobuf import descriptor_pb2, descriptor_pool, message_factory

from .messages import UNAVAILABLE, Event, Kind, Operation, Response, Status

# A part of lock_streams.proto. Keys and values are text here, which has the same encoding as bytes.
_MESSAGES = {
    "Request": "repeated Operation operations 8, Hello hello 9",
    "Hello": "string token 1, string user 2, string password 3",
    "Operation": "int64 number 1, Acquire acquire 2, Release release 3, Renew renew 4, Observe observe 6, Confirm confirm 7,"
                 "Grant grant 8, Revoke revoke 9",
    "Grant": "int64 lease_id 1, int64 ttl 2",
    "Revoke": "int64 lease_id 1, string reason 2, string detail 3",
    "Acquire": "string key 1, string value 2, int64 lease_id 3, string queue 4, int32 permits 5, string delay_marker 7, bool is_try 8,"
               "int64 fencing_token 11, bool is_granted 12",
    "Release": "int64 acquisition 1, string key 2, int64 fencing_token 3",
    "Renew": "int64 lease_id 1",
    "Observe": "string key 1",
    "Confirm": "int64 operation 1",
    "Response": "repeated Event events 1, State session 2, End end 3",
    "State": "string token 1, repeated Member members 3, bool grants_leases 4",
    "Member": "repeated string client_urls 1, string id 2",
    "End": "int32 code 1, string message 2",
    "Event": "int64 number 1, int32 kind 2, int64 fencing_token 3, bool is_delayed 4, int32 code 5, string message 6, int64 revision 7,"
             "int64 lease_id 8, int64 ttl 9, uint64 cluster_id 10, uint64 raft_term 11",
}


def _build(*names: str) -> list[Any]:
    file = descriptor_pb2.FileDescriptorProto(name="session.proto", syntax="proto3")
    for message_name, fields in _MESSAGES.items():
        message = file.message_type.add(name=message_name)
        for *repeated, kind, name, number in map(str.split, fields.split(",")):
            typed = {"type": "TYPE_MESSAGE", "type_name": f".{kind}"} if kind in _MESSAGES else {"type": f"TYPE_{kind.upper()}"}
            message.field.add(name=name, number=int(number), label="LABEL_REPEATED" if repeated else "LABEL_OPTIONAL", **typed)
    pool: Any = descriptor_pool.DescriptorPool()
    pool.AddSerializedFile(file.SerializeToString())

    # Release 4.22 has replaced the factory.
    factory: Any = message_factory
    create = getattr(factory, "GetMessageClass", None) or factory.MessageFactory(pool).GetPrototype
    return [create(pool.FindMessageTypeByName(name)) for name in names]


_Request, _Response = _build("Request", "Response")


def encode_hello(fields: dict[str, str]) -> bytes:
    request = _Request(hello=fields)
    request.hello.SetInParent()
    return bytes(request.SerializeToString())


def encode(operations: list[Operation]) -> bytes:
    return bytes(_Request(operations=operations).SerializeToString())


def decode(data: bytes) -> Response:
    message = _Response.FromString(data)
    events = [
        Event(
            one.number, one.kind, one.fencing_token, one.is_delayed, Status(one.code, one.message) if one.kind == Kind.FAILED else None,
            one.revision, one.ttl, one.cluster_id, one.lease_id, one.raft_term)
        for one in message.events
    ]
    end = Status(message.end.code or UNAVAILABLE, message.end.message) if message.HasField("end") else None
    state = message.session
    return Response(events, state.token, {member.id: list(member.client_urls) for member in state.members}, end, state.grants_leases)
