using Coordination.WebConsole.Api;

namespace Coordination.WebConsole.Keys;

/// <summary>
/// Searches the newest changes of some ranges of one partition between two revisions. The store has no index of changes, so reading all of
/// them takes seconds in a large store. Therefore they are read backwards in parts, which become longer while they have few changes.
/// </summary>
/// <param name="etcd">The server.</param>
/// <param name="ranges">The ranges.</param>
/// <param name="first">The first revision.</param>
/// <param name="last">The last revision.</param>
/// <param name="silenceMax">The wait for servers that do not say when there are no more events.</param>
internal sealed class ChangeSearch(EtcdApi etcd, IReadOnlyList<KeyRange> ranges, long first, long last, TimeSpan silenceMax)
{
    /// <summary>The number of changes after which the search ends.</summary>
    public const int ChangesMax = 200;

    /// <summary>The maximum number of changes in a part. Parts with more are read again in smaller ones.</summary>
    private const int PartMax = 2000;

    /// <summary>The wait after the server has said that there are no more events. Older releases of etcd say it too early.</summary>
    private static readonly TimeSpan SilenceAtEnd = TimeSpan.FromMilliseconds(100);

    private readonly List<Event> _found = [];
    private long _length = ChangesMax;
    private long _first = first;

    /// <summary>Gets the changes without their values, the newest first.</summary>
    public IReadOnlyList<Event> Found => _found;

    /// <summary>Gets the revision since which all changes are known.</summary>
    public long Reached { get; private set; } = last + 1;

    /// <summary>Gets a value that indicates whether no older change is missing.</summary>
    public bool IsComplete => _found.Count >= ChangesMax || Reached <= _first;

    /// <summary>Gets a value that indicates whether the server refused the search, as it does for a range in several partitions.</summary>
    public bool IsRefused { get; private set; }

    /// <summary>Searches a further part of the history.</summary>
    public async Task ContinueAsync(CancellationToken cancellationToken)
    {
        while (!IsComplete)
        {
            var start = Math.Max(_first, Reached - _length);
            var part = await ReadPartAsync(start, cancellationToken);
            cancellationToken.ThrowIfCancellationRequested();
            if (_first > start)
            {
                continue;
            }

            if (part.Count > PartMax && Reached - start > 1)
            {
                _length = Math.Max(1, (Reached - start) / 8);
                continue;
            }

            _found.AddRange(part.OrderByDescending(static change => change.Kv.ModRevision).Take(ChangesMax - _found.Count));
            Reached = start;
            _length *= 4;
            return;
        }
    }

    /// <summary>
    /// Reads the changes from a revision to <see cref="Reached"/>, but not many more than <see cref="PartMax"/>. If the revision was
    /// compacted, it moves the first revision of the history.
    /// </summary>
    private async Task<List<Event>> ReadPartAsync(long start, CancellationToken cancellationToken)
    {
        List<Event> changes = [];
        var hasEnded = false;
        using var silence = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        try
        {
            await foreach (var response in etcd.WatchAsync(ranges, start, silence.Token))
            {
                if (response.Canceled)
                {
                    IsRefused = response.CompactRevision == 0;
                    _first = IsRefused ? Reached : Math.Max(response.CompactRevision, start + 1);
                    break;
                }

                var before = changes.Count;
                changes.AddRange(response.Events.Where(change => change.Kv.ModRevision < Reached));
                Array.ForEach(response.Events, static change => change.Kv.Value = []);
                if (changes.Count > PartMax
                    || (ranges.Count == 1 && response.Events is [.., var newest] && newest.Kv.ModRevision >= Reached - 1))
                {
                    break;
                }

                // Newer events do not prolong the wait, since a busy store never stops to send them.
                var isProgress = !response.Created && response.Events.Length == 0;
                hasEnded |= isProgress;
                if (response.Created || isProgress || changes.Count > before)
                {
                    silence.CancelAfter(hasEnded ? SilenceAtEnd : silenceMax);
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // There are no more changes.
        }

        return changes;
    }
}
