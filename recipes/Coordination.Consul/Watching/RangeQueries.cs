using System.Diagnostics;

namespace Coordination.Consul;

/// <summary>
/// Answers reads and blocking queries from a copy of the keys with a prefix. One loop passes the changes to it, and any thread can read.
/// </summary>
/// <typeparam name="T">The immutable content that is made from the keys.</typeparam>
/// <param name="client">The client of the host.</param>
/// <param name="prefix">The prefix.</param>
internal sealed class RangeQueries<T>(CoordinationClient client, Key prefix)
    where T : class
{
    /// <summary>A pause of this process is no lag of the copy, so a read also waits this many times before it fails.</summary>
    private const int WaitsMin = 15;

    private static readonly TimeSpan LagMax = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(200);
    private static readonly RangeOptions AnyKey = new() { Limit = 1, Read = new ReadOptions { KeysOnly = true, AllowStale = true } };

    private static readonly RangeOptions NewestKey =
        new() { Limit = 1, SortBy = SortBy.ModRevision, Descending = true, Read = new ReadOptions { KeysOnly = true } };

    private volatile State? _state;

    public KeyRange Range { get; } = KeyRange.Prefix(prefix);

    public ChangeTracker Changes { get; } = new();

    /// <summary>Gets the content, which can be stale; null while the store is not followed.</summary>
    public T? Current => _state?.Content;

    /// <summary>Publishes new content, and wakes the queries that it concerns.</summary>
    /// <param name="snapshot">All keys.</param>
    /// <param name="content">The content that is made from them.</param>
    /// <param name="changed">The changed keys; null if any can have changed.</param>
    public void Update(CacheSnapshot snapshot, T content, IReadOnlyList<Key>? changed)
    {
        if (changed is null)
        {
            // The first reset forgets the earlier deletions, and the second one wakes the queries for the new content.
            Changes.Reset(snapshot.Revision);
            _state = new State(snapshot, content);
            Changes.Reset(snapshot.Revision);
            return;
        }

        Changes.AddDeletions(changed.Where(key => snapshot.Find(key) is null), snapshot.Revision);
        _state = new State(snapshot, content);
        Changes.Publish(changed, snapshot.Revision);
    }

    /// <summary>Removes the content, because the store is no longer followed.</summary>
    public void Clear()
    {
        _state = null;
        Changes.Reset(0);
    }

    /// <summary>Runs a blocking query for a part of the range.</summary>
    public Task<Reply> QueryAsync(ConsulRequest request, KeyRange range, Func<T, Reply> create) => BlockingQuery.RunAsync(
        request, Changes, range.Contains, async () =>
        {
            var (content, index) = await ReadAsync(request.Client, range, request.IsStale, request.Aborted);
            return (index, () => create(content));
        });

    /// <summary>
    /// Returns the content and the index of a part of the range. It asks the store for one key as the caller. That checks the permission,
    /// and shows whether the copy has all acknowledged changes: it does if it has the newest key, and as many keys as the store.
    /// </summary>
    public async Task<(T Content, long Index)> ReadAsync(
        CoordinationClient caller, KeyRange range, bool allowsStale, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        var waits = 0;
        RangeResult? store = null;
        do
        {
            store ??= await caller.KeyValues.GetRangeAsync(range, allowsStale ? AnyKey : NewestKey, cancellationToken);
            using var subscription = Changes.Subscribe(range.Contains);
            if (_state is var (snapshot, content))
            {
                var (count, index) = (0, Math.Min(Changes.GetLastDeletion(range), snapshot.Revision));
                foreach (var key in snapshot.GetRange(range))
                {
                    (count, index) = (count + 1, Math.Max(index, key.ModRevision));
                }

                if (allowsStale || snapshot.Revision >= store.Revision
                    || (count == store.Count && store.KeyValues.All(key => key.ModRevision <= snapshot.Revision)))
                {
                    return (content, index);
                }
            }

            await subscription.Changed.WaitAsync(AskAgainAfter, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);

            // Changes that undo each other may never reach the copy. Otherwise the answer stays, so that new changes do not delay the read.
            store = subscription.Changed.IsCompleted ? store : null;
        }
        while (++waits < WaitsMin || Stopwatch.GetElapsedTime(began) < LagMax);

        throw ChangeTracker.NotFollowing();
    }

    /// <summary>Returns the content with all acknowledged changes, without a check of the caller's permission.</summary>
    public async Task<T> ReadLatestAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(client, Range, allowsStale: false, cancellationToken)).Content;

    private sealed record State(CacheSnapshot Snapshot, T Content);
}
