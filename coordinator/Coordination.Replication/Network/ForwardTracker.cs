using Coordination.Raft.Identity;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;

namespace Coordination.Replication.Network;

/// <summary>
/// The results of recently applied entries by index, for commands that were forwarded to a leader. An entry may be applied here before the
/// response arrives that assigns it to a command. Only the replica's loop uses it.
/// </summary>
internal sealed class ForwardTracker
{
    /// <summary>The number of results at first. A node can have a thousand replicas, and most need no more.</summary>
    private const int KeptMin = 128;

    /// <summary>
    /// The maximum number of remembered results, enough for a tenth of a second at full load. Responses that arrive later are useless.
    /// </summary>
    private const int KeptMax = 16_384;

    /// <summary>Smaller results are not counted.</summary>
    private const int LargeBytesMin = 1024;

    private readonly Queue<(ulong Index, long Bytes)> _large = new();
    private long _largeBytes;

    /// <summary>The results by index modulo the length, which is a power of two.</summary>
    private Applied[] _applied = [];
    private ulong _lastIndex;

    /// <summary>The last index before the first pending response. Earlier results are not needed.</summary>
    private ulong _begunIndex;

    /// <summary>Gets the number of pending responses.</summary>
    public int Count { get; private set; }

    /// <summary>Called when commands are forwarded to a leader.</summary>
    public void Begin(int count)
    {
        if (Count == 0)
        {
            _begunIndex = _lastIndex;
        }

        Count += count;
    }

    /// <summary>Adds an applied entry with its result, which is null if the entry is not a command.</summary>
    public void Add(LogIndex index, Term term, ApplyResult? result)
    {
        _lastIndex = index.Value;
        if (Count > 0)
        {
            if (_applied.Length == 0 || (_applied.Length < KeptMax && Find(index.Value).Index > _begunIndex))
            {
                Grow();
            }

            Find(index.Value) = new Applied(index.Value, term.Value, result);
        }
    }

    /// <summary>
    /// Counts the memory of the result that was added last, and drops large results that are not needed or exceed a limit. A command whose
    /// result was dropped has an unknown outcome.
    /// </summary>
    public void LimitResults(long lastBytes, long bytesMax)
    {
        if (Count > 0 && lastBytes >= LargeBytesMin)
        {
            _large.Enqueue((_lastIndex, lastBytes));
            _largeBytes += lastBytes;
        }

        while (_large.TryPeek(out var oldest)
            && (Count == 0 || oldest.Index <= _begunIndex || _largeBytes > bytesMax || Find(oldest.Index).Index != oldest.Index))
        {
            _largeBytes -= _large.Dequeue().Bytes;
            if (Find(oldest.Index).Index == oldest.Index)
            {
                Find(oldest.Index) = default;
            }
        }
    }

    /// <summary>Called when the state was replaced by a snapshot at <paramref name="index"/>.</summary>
    public void OnSnapshotInstalled(LogIndex index) => _lastIndex = index.Value;

    /// <summary>Returns the known outcome of a command after its response has arrived.</summary>
    /// <returns>Null if its entry has not been applied yet.</returns>
    public ProposalOutcome? End(ForwardPosition answer)
    {
        Count--;
        switch (answer.End)
        {
            case ForwardEnd.Appended when answer.Index > _lastIndex:
                return null;
            case ForwardEnd.Appended:
                var applied = _applied.Length > 0 ? Find(answer.Index) : default;
                return applied.Index != answer.Index
                    ? new ProposalOutcome(ProposalEnd.TimedOut, default, answer.Term)
                    : applied.Term == answer.Term && applied.Result is { } result
                        ? new ProposalOutcome(ProposalEnd.Applied, result, answer.Term)
                        : new ProposalOutcome(ProposalEnd.Superseded, default, applied.Term);
            case ForwardEnd.TooManyRequests:
                return new ProposalOutcome(ProposalEnd.TooManyRequests, default, answer.Term);
            default:
                return new ProposalOutcome(ProposalEnd.TimedOut, default, answer.Term);
        }
    }

    private ref Applied Find(ulong index) => ref _applied[index & ((ulong)_applied.Length - 1)];

    private void Grow()
    {
        var previous = _applied;
        _applied = new Applied[Math.Max(KeptMin, 2 * previous.Length)];
        foreach (var applied in previous.Where(static applied => applied.Index > 0))
        {
            Find(applied.Index) = applied;
        }
    }

    private readonly record struct Applied(ulong Index, ulong Term, ApplyResult? Result);
}
