using System.Diagnostics.CodeAnalysis;
using Coordination.Raft.Identity;
using Coordination.Raft.Log;
using Coordination.Raft.Members;
using Coordination.Raft.Messages;

namespace Coordination.Transport.Messages;

/// <summary>
/// Decodes batches of <see cref="MessageBatchWriter"/>. The data of entries can be slices of the input, which must not change.
/// Invalid bytes cause a <see cref="FormatException"/>. Memory use is proportional to the input.
/// </summary>
public struct MessageBatchReader
{
    /// <summary>Entries are copied if the rest of their batch exceeds their size by more than this.</summary>
    private const int OtherBytesMax = 256;

    private readonly int _length;
    private FieldReader _fields;
    private ReplicaId _from;
    private ReplicaId _to;
    private PartitionId _partition;
    private Term _term;

    /// <summary>Creates a reader for a batch.</summary>
    /// <exception cref="FormatException">The bytes are not a batch of a known version.</exception>
    public MessageBatchReader(ReadOnlyMemory<byte> bytes)
    {
        _fields = new FieldReader(bytes);
        _length = bytes.Length;
        var version = _fields.ReadByte();
        if (version != BatchFormat.Version)
        {
            throw new FormatException($"A batch of messages has version {version}; this member knows {BatchFormat.Version}.");
        }
    }

    /// <summary>Reads the next message, or returns false at the end of the batch.</summary>
    /// <exception cref="FormatException">The bytes are not a message. The rest of the batch cannot be read.</exception>
    public bool TryRead(out PartitionId partition, [NotNullWhen(true)] out Message? message)
    {
        if (_fields.Remaining == 0)
        {
            partition = default;
            message = null;
            return false;
        }

        var kind = ReadHead();
        partition = _partition;
        message = ReadMessage(kind);
        return true;
    }

    private MessageKind ReadHead()
    {
        var head = _fields.ReadByte();
        if ((head & ~(BatchFormat.KindMask | BatchFormat.HasReplicas)) != 0)
        {
            throw new FormatException($"A message begins with {head:x2}, which no version 1 message does.");
        }

        if ((head & BatchFormat.HasReplicas) != 0)
        {
            _from = new ReplicaId(_fields.ReadFixed64());
            _to = new ReplicaId(_fields.ReadFixed64());
        }

        var partition = _fields.ReadDifference(_partition.Value);
        _partition = partition <= uint.MaxValue
            ? new PartitionId((uint)partition)
            : throw new FormatException($"There is no partition {partition}.");
        _term = new Term(_fields.ReadDifference(_term.Value));
        return (MessageKind)(head & BatchFormat.KindMask);
    }

    private Message ReadMessage(MessageKind kind) => kind switch
    {
        MessageKind.PreVoteRequest => new PreVoteRequest(_from, _to, _term, Index(), NearTerm()),
        MessageKind.PreVoteResponse => new PreVoteResponse(_from, _to, _term, NearTerm(), _fields.ReadBool()),
        MessageKind.VoteRequest => new VoteRequest(_from, _to, _term, Index(), NearTerm(), Cause()),
        MessageKind.VoteResponse => new VoteResponse(_from, _to, _term, _fields.ReadBool()),
        MessageKind.AppendRequest => ReadAppend(),
        MessageKind.AppendAccepted => new AppendAccepted(_from, _to, _term, Index()),
        MessageKind.AppendRejected => new AppendRejected(_from, _to, _term, Index(), Index(), NearTerm()),
        MessageKind.HeartbeatRequest => new HeartbeatRequest(_from, _to, _term, Index(), _fields.ReadUInt64()),
        MessageKind.HeartbeatResponse => new HeartbeatResponse(_from, _to, _term, _fields.ReadUInt64()),
        MessageKind.InstallSnapshot => new InstallSnapshot(_from, _to, _term, new SnapshotMetadata(Index(), NearTerm(), Members())),
        MessageKind.TimeoutNow => new TimeoutNow(_from, _to, _term),
        MessageKind.ReadIndexRequest => new ReadIndexRequest(_from, _to, _term, BatchId()),
        MessageKind.ReadIndexResponse => new ReadIndexResponse(_from, _to, _term, BatchId(), Index()),
        MessageKind.Quiesce => new Quiesce(_from, _to, _term, Index(), NearTerm()),
        MessageKind.TermNotice => new TermNotice(_from, _to, _term),
        MessageKind.LogRelease => new LogRelease(_from, _to, _term, Index()),
        _ => throw new FormatException($"There is no message of kind {(byte)kind}."),
    };

    private AppendRequest ReadAppend()
    {
        var previous = Index();
        var previousTerm = NearTerm();
        var commit = new LogIndex(_fields.ReadDifference(previous.Value));
        return new AppendRequest(_from, _to, _term, previous, previousTerm, ReadEntries(previous), commit);
    }

    private Entry[] ReadEntries(LogIndex previous)
    {
        var count = _fields.ReadUInt64();

        // Check before allocating: the entries must fit into the remaining bytes, and their indexes into a number.
        if (count > (ulong)(_fields.Remaining / BatchFormat.EntryBytesMin) || previous.Value > ulong.MaxValue - count)
        {
            throw new FormatException($"{count} entries after {previous} are announced, but {_fields.Remaining} bytes follow.");
        }

        var entries = count == 0 ? [] : new Entry[count];
        var (term, before) = (_term, _fields.Remaining);
        for (var i = 0; i < entries.Length; i++)
        {
            var kind = _fields.ReadByte();
            if (kind > (byte)EntryKind.Membership)
            {
                throw new FormatException($"There is no entry of kind {kind}.");
            }

            term = new Term(_fields.ReadDifference(term.Value));
            entries[i] = new Entry(term, previous + (i + 1), (EntryKind)kind, _fields.ReadBytes());
        }

        var own = before - _fields.Remaining;
        if (count > 0 && _length - own > own + OtherBytesMax)
        {
            CopyData(entries, new byte[own]);
        }

        return entries;
    }

    /// <summary>The log of a quiet partition would otherwise keep whole batches of a busy one in memory.</summary>
    private static void CopyData(Span<Entry> entries, Memory<byte> free)
    {
        for (var i = 0; i < entries.Length; i++)
        {
            var entry = entries[i];
            entry.Data.CopyTo(free);
            entries[i] = new Entry(entry.Term, entry.Index, entry.Kind, free[..entry.Data.Length]);
            free = free[entry.Data.Length..];
        }
    }

    private LogIndex Index() => new(_fields.ReadUInt64());

    private Term NearTerm() => new(_fields.ReadDifference(_term.Value));

    private ReadBatchId BatchId() => new(_fields.ReadUInt64(), _fields.ReadUInt64());

    private CampaignCause Cause()
    {
        var cause = _fields.ReadByte();
        return cause <= (byte)CampaignCause.Transfer
            ? (CampaignCause)cause
            : throw new FormatException($"There is no cause {cause} of an election.");
    }

    private Membership Members()
    {
        var membership = MembershipCodec.Decode(_fields.Rest, out var bytesRead);
        _fields.Skip(bytesRead);
        return membership;
    }
}
