using System.Buffers;
using Coordination.Partitioning.Memory;
using Coordination.Protocol.Etcd;
using Coordination.Replication.Watching;
using Google.Protobuf;

namespace Coordination.Api.Watching;

/// <summary>
/// Writes the responses of one stream directly to the buffer of the connection, as messages of a gRPC stream. The encoded events, which are
/// shared by all watchers, are copied only here. Used by one call.
/// </summary>
internal sealed class WatchResponseWriter(ulong clusterId, ulong memberId)
{
    /// <summary>
    /// The size after which responses are sent. It is large enough for efficient writes, and small enough to limit memory.
    /// </summary>
    public const int BytesPerFlush = 64 * 1024;

    /// <summary>The maximum size of a response without its events: the prefix, nine small fields and the longest reason.</summary>
    private const int OverheadBytesMax = 256;

    private const int HeaderBytesMax = 64;

    /// <summary>The maximum size of a response with events of several revisions. Many clients accept 4 MiB.</summary>
    private const int TogetherBytesMax = 1024 * 1024;

    private readonly byte[] _header = new byte[HeaderBytesMax];
    private readonly Queue<ReadOnlyMemory<byte>> _rest = new();
    private int _restStart;
    private int _headerLength;
    private long _headerRevision;
    private ulong _headerTerm;

    /// <summary>Gets the number of responses that the last call wrote.</summary>
    public int Responses { get; private set; }

    /// <summary>Gets a value that indicates whether the last response is incomplete, so that <see cref="WriteRest"/> must follow.</summary>
    public bool HasRest => _rest.Count > 0;

    /// <summary>Gets or sets the size of the parts in which large responses are written. By default they are written whole.</summary>
    public int PartBytes { get; set; } = int.MaxValue;

    /// <summary>Gets a value that indicates whether a large response is announced, so that another member can reserve memory.</summary>
    public bool AnnouncesSizes { get; init; }

    /// <summary>Gets the size of these responses in bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>
    /// Writes responses until there is enough to send. As in etcd, a watch that reads history gets the events of several revisions in one
    /// response, if consecutive deliveries have the same current revision.
    /// </summary>
    /// <returns>The number of deliveries that were written.</returns>
    public int Write(IBufferWriter<byte> output, ReadOnlySpan<WatchDelivery> deliveries, ulong term)
    {
        var written = 0;
        Bytes = 0;
        Responses = 0;
        var room = output.GetSpan(OverheadBytesMax);
        var used = 0;
        while (written < deliveries.Length && Bytes < Math.Min(BytesPerFlush, PartBytes))
        {
            var together = deliveries.Slice(written, CountTogether(deliveries[written..], out var eventBytes));
            written += together.Length;
            var isAnnounced = AnnouncesSizes && eventBytes >= ClientMemory.LargeBytesMin;
            if (isAnnounced || room.Length - used < OverheadBytesMax)
            {
                output.Advance(used);
                if (isAnnounced)
                {
                    Write(output, WatchTranslation.AnnounceSize(eventBytes));
                }

                room = output.GetSpan(OverheadBytesMax);
                used = 0;
            }

            var start = used;
            used += WriteFields(room[used..], together[0], term, eventBytes);
            Bytes += used - start - FieldBuffer.PrefixBytes + eventBytes;
            Responses++;
            foreach (ref readonly var delivery in together)
            {
                if (eventBytes > PartBytes)
                {
                    _rest.Enqueue(delivery.Notice.Events);
                }
                else
                {
                    WriteEvents(output, delivery.Notice.Events.Span, ref room, ref used);
                }
            }
        }

        output.Advance(used);
        return written;
    }

    /// <summary>Writes the next part of an incomplete response, if there is one.</summary>
    public void WriteRest(IBufferWriter<byte> output)
    {
        for (var room = PartBytes; room > 0 && _rest.TryPeek(out var events);)
        {
            var length = Math.Min(room, events.Length - _restStart);
            output.Write(events.Span.Slice(_restStart, length));
            (room, _restStart) = (room - length, _restStart + length);
            if (_restStart == events.Length)
            {
                _rest.Dequeue();
                _restStart = 0;
            }
        }
    }

    /// <summary>Writes a response of any kind.</summary>
    public static void Write(IBufferWriter<byte> output, WatchResponse response)
    {
        var bytes = response.CalculateSize();
        var fields = new FieldBuffer(output.GetSpan(OverheadBytesMax));
        fields.SkipPrefix();
        fields.SetPrefix(bytes);
        output.Advance(fields.Length);
        response.WriteTo(output);
    }

    /// <summary>Returns the number of deliveries, at least one, for the next response.</summary>
    private static int CountTogether(ReadOnlySpan<WatchDelivery> deliveries, out int eventBytes)
    {
        var (id, first) = deliveries[0];
        eventBytes = first.Events.Length;
        if (first.Kind != WatchNoticeKind.Events || first.IsFragment)
        {
            return 1;
        }

        var count = 1;
        while (count < deliveries.Length)
        {
            var (nextId, next) = deliveries[count];
            var fits = nextId == id && next is { Kind: WatchNoticeKind.Events, IsFragment: false } && next.Revision == first.Revision
                && eventBytes + next.Events.Length <= TogetherBytesMax;
            if (!fits)
            {
                break;
            }

            eventBytes += next.Events.Length;
            count++;
        }

        return count;
    }

    private static void WriteEvents(IBufferWriter<byte> output, ReadOnlySpan<byte> events, ref Span<byte> room, ref int used)
    {
        while (events.Length > room.Length - used)
        {
            var part = room.Length - used;
            events[..part].CopyTo(room[used..]);
            events = events[part..];
            output.Advance(room.Length);
            room = output.GetSpan();
            used = 0;
        }

        events.CopyTo(room[used..]);
        used += events.Length;
    }

    /// <summary>Writes all fields except the events.</summary>
    private int WriteFields(Span<byte> room, in WatchDelivery delivery, ulong term, int eventBytes)
    {
        var notice = delivery.Notice;
        if (notice.Revision != _headerRevision || term != _headerTerm || _headerLength == 0)
        {
            WriteHeader(notice.Revision, term);
        }

        var fields = new FieldBuffer(room);
        fields.SkipPrefix();
        var prefix = fields.Length;
        fields.WriteRaw(_header.AsSpan(0, _headerLength));
        fields.Write(2, delivery.WatchId);
        switch (notice.Kind)
        {
            case WatchNoticeKind.Events:
                fields.Write(7, notice.IsFragment);
                break;
            case WatchNoticeKind.Created:
                fields.Write(3, true);
                break;
            case WatchNoticeKind.Refused:
                fields.Write(3, true);
                fields.Write(4, true);
                fields.Write(6, ReasonOf(notice.Refusal));
                break;
            case WatchNoticeKind.Canceled:
                fields.Write(4, true);
                break;
            case WatchNoticeKind.Compacted:
                fields.Write(4, true);
                fields.Write(5, notice.CompactRevision);
                break;
            default:
                break;
        }

        fields.SetPrefix(fields.Length - prefix + eventBytes);
        return fields.Length;
    }

    private static ReadOnlySpan<byte> ReasonOf(WatchRefusal refusal) => refusal switch
    {
        WatchRefusal.DuplicateId => "mvcc: duplicate watch ID provided on the WatchStream"u8,
        WatchRefusal.EmptyRange => "mvcc: watcher range is empty"u8,
        WatchRefusal.CompactedStart => "etcdserver: mvcc: required revision has been compacted"u8,

        // Only sent to other members.
        WatchRefusal.WrongPartition => "coordination: the keys are on their way to another partition"u8,

        // The reason is part of the content of the notice.
        WatchRefusal.None => default,
        _ => throw new ArgumentOutOfRangeException(nameof(refusal), refusal, "Unexpected refusal."),
    };

    /// <summary>Consecutive responses usually have the same header, so it is encoded once.</summary>
    private void WriteHeader(long revision, ulong term)
    {
        Span<byte> content = stackalloc byte[HeaderBytesMax];
        var inner = new FieldBuffer(content);
        inner.Write(1, clusterId);
        inner.Write(2, memberId);
        inner.Write(3, revision);
        inner.Write(4, term);
        var outer = new FieldBuffer(_header);
        outer.Write(1, content[..inner.Length]);
        _headerLength = outer.Length;
        _headerRevision = revision;
        _headerTerm = term;
    }
}
