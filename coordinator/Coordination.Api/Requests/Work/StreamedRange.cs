using Coordination.Api.Admission;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.StateMachine.Commands;
using Google.Protobuf;
using SortOrder = Coordination.StateMachine.Commands.SortOrder;
using SortTarget = Coordination.StateMachine.Commands.SortTarget;

namespace Coordination.Api.Requests.Work;

/// <summary>
/// The keys of a response that does not fit into the memory. They are read twice in parts, at one revision: first for the length, which
/// gRPC needs in advance, and then while they are sent. For one call.
/// </summary>
/// <param name="replica">The replica. Each part comes from its newest view, so that a slow client keeps no old one in memory.</param>
/// <param name="range">The range, at a fixed revision.</param>
/// <param name="threads">Runs the reads.</param>
internal sealed class StreamedRange(PartitionReplica replica, RangeOperation range, ScanThreads threads)
{
    private const int PartKeysMax = 4096;
    private const int PartBytesMax = 1 << 20;

    /// <summary>Leaves room for the other fields below protobuf's limit.</summary>
    private const int LengthMax = int.MaxValue - 1024;

    /// <summary>Gets the encoded size of all keys.</summary>
    public int Length { get; private set; }

    public long Count { get; private set; }

    /// <summary>Returns whether a range is in key order and without filters.</summary>
    public static bool CanRead(RangeOperation range) =>
        range is { MinModRevision: 0, MaxModRevision: 0, MinCreateRevision: 0, MaxCreateRevision: 0, LeasedOnly: false }
        && range is { Target: SortTarget.Key, Order: not SortOrder.Descend, Range.IsSingleKey: false };

    /// <summary>Returns the encoded size of a part.</summary>
    public static long LengthOf(List<KeyValue> part) => part.Sum(static key => 1L + CodedOutputStream.ComputeMessageSize(key));

    /// <summary>Reserves the memory for a part, and finds <see cref="Length"/> and <see cref="Count"/>.</summary>
    /// <param name="call">The call.</param>
    /// <param name="valueBytesMax">The size of the largest value, by which a part can exceed its limit.</param>
    /// <exception cref="RefusedException">The revision was compacted, the member is busy, or no message can have all keys.</exception>
    public async Task MeasureAsync(Ticket call, int valueBytesMax)
    {
        await call.TakeAsync((2L * PartBytesMax) + valueBytesMax).ConfigureAwait(false);
        await foreach (var part in ReadAsync().ConfigureAwait(false))
        {
            var length = Length + LengthOf(part);
            if (length > LengthMax || call.Aborted.IsCancellationRequested)
            {
                throw new RefusedException(length > LengthMax ? MemoryRefusals.ResponseTooLarge : Refusals.TimedOut);
            }

            (Length, Count) = ((int)length, Count + part.Count);
        }
    }

    /// <summary>Reads the keys in order.</summary>
    /// <exception cref="RefusedException">The revision was compacted, or the member is busy.</exception>
    public async IAsyncEnumerable<List<KeyValue>> ReadAsync()
    {
        var last = ByteString.Empty;
        for (var left = range.Limit > 0 ? range.Limit : long.MaxValue; left > 0;)
        {
            var part = await threads.RunAsync(() => ReadPart(last, (int)Math.Min(left, PartKeysMax))).ConfigureAwait(false);
            if (part.Count == 0)
            {
                yield break;
            }

            (last, left) = (part[^1].Key, left - part.Count);
            yield return part;
        }
    }

    private List<KeyValue> ReadPart(ByteString after, int keysMax)
    {
        var view = replica.View;
        var keys = view.Ownership.Owns(range.Range) ? view.ReadPart(range.Range, range.Revision, after.Span, keysMax, PartBytesMax) : null;
        return keys is null ? throw new RefusedException(MemoryRefusals.ResponseOutdated) : [.. keys.Select(key => new KeyValue
        {
            Key = Bytes.ToByteString(key.Key),
            Value = range.KeysOnly ? ByteString.Empty : Bytes.ToByteString(key.Value),
            CreateRevision = key.CreateRevision,
            ModRevision = key.Revision.Main,
            Version = key.Version,
            Lease = key.Lease,
        })];
    }
}
