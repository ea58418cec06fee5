using System.Collections.Concurrent;
using System.Collections.Immutable;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Applications;

/// <summary>
/// Counts the bytes that each application has written to a replica since its state was opened. The counts are not replicated, and no
/// command's result depends on them. The applying thread adds; any thread reads.
/// </summary>
public sealed class WriteLedger
{
    /// <summary>What a key costs beside its name and value. It covers the memory of the index.</summary>
    public const int KeyOverheadBytes = ResultBudget.ItemBytes;

    /// <summary>The bytes between two marks, and so the greatest error of <see cref="CountAfter"/>.</summary>
    private const int MarkBytes = 16 << 10;

    private readonly ConcurrentDictionary<string, Account> _accounts = new(concurrencyLevel: 1, capacity: 1, StringComparer.Ordinal);

    /// <summary>The number of the batch of commands that no view shows yet. A long cannot be volatile.</summary>
    private volatile nint _batch;

    /// <summary>Returns all bytes that an application has written. The number never decreases.</summary>
    public long CountAll(string application) => _accounts.GetValueOrDefault(application, Account.Empty).Total;

    /// <summary>Returns the part of <see cref="CountAll"/> that every view shows which is taken after this call.</summary>
    public long CountPublished(string application)
    {
        var open = _batch;
        var account = _accounts.GetValueOrDefault(application, Account.Empty);
        return account.Batch.Number < open ? account.Total : account.Batch.TotalBefore;
    }

    /// <summary>Returns the bytes that an application has written after a revision that is not compacted.</summary>
    public long CountAfter(string application, long revision)
    {
        var account = _accounts.GetValueOrDefault(application, Account.Empty);
        var before = account.FindMark(revision) is >= 0 and var mark ? account.Marks[mark].Total : 0;
        return revision >= account.Revision ? 0 : account.Total - before;
    }

    /// <summary>Counts the puts of a command.</summary>
    internal void Add(string application, long revision, IReadOnlyList<KeyEvent> events)
    {
        long bytes = 0;
        for (var i = 0; i < events.Count; i++)
        {
            bytes += events[i].IsDelete ? 0 : KeyOverheadBytes + events[i].Current.Key.Length + events[i].Current.Value.Length;
        }

        if (bytes > 0)
        {
            var (last, total, marks, batch) = _accounts.GetValueOrDefault(application, Account.Empty);
            var isDue = total - (marks.IsEmpty ? 0 : marks[^1].Total) >= MarkBytes;
            _accounts[application] = new Account(
                revision, total + bytes, isDue ? marks.Add((last, total)) : marks, batch.Number == _batch ? batch : (_batch, total));
        }
    }

    /// <summary>Records that the state's view shows all writes so far.</summary>
    internal void OnPublished() => _batch++;

    /// <summary>Removes the marks that only compacted revisions need.</summary>
    internal void OnCompacted(long revision)
    {
        foreach (var (application, account) in _accounts)
        {
            var marks = revision >= account.Revision
                ? [(account.Revision, account.Total)]
                : account.Marks.RemoveRange(0, Math.Max(0, account.FindMark(revision)));
            _accounts[application] = account with { Marks = marks };
        }
    }

    /// <summary>The writes of one application.</summary>
    /// <param name="Revision">The revision of the last one.</param>
    /// <param name="Total">The size of all.</param>
    /// <param name="Marks">The totals at some earlier revisions, in order.</param>
    /// <param name="Batch">The batch of the last one, and the total before that batch.</param>
    private sealed record Account(
        long Revision, long Total, ImmutableList<(long Revision, long Total)> Marks, (nint Number, long TotalBefore) Batch)
    {
        public static Account Empty { get; } = new(0, 0, [], default);

        /// <summary>Returns the index of the last mark up to a revision; -1 if there is none.</summary>
        public int FindMark(long revision) => ~Marks.BinarySearch((revision, long.MaxValue)) - 1;
    }
}
