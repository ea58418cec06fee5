using Google.Protobuf;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>An entry into a queue, with the keys of a namespace. <c>lock_streams.proto</c> describes the fields.</summary>
internal readonly record struct LockEntry(
    Key Namespace, Key Key, Value Value, LeaseId Lease, Key Queue, int Permits, bool CountsAllKeys, Key DelayMarker, bool IsTry, Key Fence)
{
    public V1.AcquireOperation ToProtocol()
    {
        var prefix = new KeyPrefix(Namespace);
        return new V1.AcquireOperation
        {
            Key = prefix.Add(Key),
            Value = Value.ToByteString(),
            LeaseId = Lease.Value,
            Queue = prefix.Add(Queue),
            Permits = Permits,
            CountsAllKeys = CountsAllKeys,
            DelayMarker = DelayMarker.IsEmpty ? ByteString.Empty : prefix.Add(DelayMarker),
            IsTry = IsTry,
            Fence = Fence.IsEmpty ? ByteString.Empty : prefix.Add(Fence),
        };
    }
}
