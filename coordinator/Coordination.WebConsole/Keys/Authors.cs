using Coordination.WebConsole.Api;

namespace Coordination.WebConsole.Keys;

/// <summary>
/// When changes of one partition were made, and who made them, if the members have audit logs and the user may read them. Keeps only what
/// belongs to the changes of the last call.
/// </summary>
internal sealed class Authors(RecipeApi recipes)
{
    /// <summary>The wait before a second look into the audit log: an event can arrive before the log has its request.</summary>
    private static readonly TimeSpan AuditDelay = TimeSpan.FromSeconds(1);

    private readonly Dictionary<long, AuditEntry[]> _entries = [];
    private readonly Dictionary<long, DateTimeOffset?> _times = [];
    private readonly HashSet<long> _missed = [];
    private HashSet<long> _wanted = [];
    private Task _reading = Task.CompletedTask;
    private int _readings;
    private bool _isMissing;

    /// <summary>Gets the names of the members whose audit logs could not be read, although changes have no author yet.</summary>
    public IReadOnlyList<string> MissingMembers { get; private set; } = [];

    /// <summary>Gets a value that indicates whether the server knows the times of revisions. etcd does not.</summary>
    public bool HasTimes { get; private set; } = true;

    /// <summary>Reads the times of changes. Their authors follow in the background, since the audit log can be long.</summary>
    /// <param name="changes">All changes that are shown.</param>
    /// <param name="found">Called when authors were found.</param>
    /// <param name="cancellationToken">Ends the requests, also those in the background.</param>
    public async Task ReadAsync(IReadOnlyList<Event> changes, Action found, CancellationToken cancellationToken)
    {
        _wanted = [.. changes.Select(static change => change.Kv.ModRevision)];
        foreach (var revision in _times.Keys.Concat(_entries.Keys).Where(revision => !_wanted.Contains(revision)).ToList())
        {
            _times.Remove(revision);
            _entries.Remove(revision);
        }

        _missed.IntersectWith(_wanted);
        long[] unknown = [.. _wanted.Where(revision => !_times.ContainsKey(revision))];
        try
        {
            var times = HasTimes && unknown.Length > 0 ? await recipes.GetTimesAsync(changes[0].Kv.Key, unknown, cancellationToken) : [];
            for (var index = 0; index < times.Length; index++)
            {
                _times[unknown[index]] = Moment.FindTime(times[index]);
            }
        }
        catch (ApiException missing) when (missing.IsUnknownMethod)
        {
            HasTimes = false;
        }

        _readings = 2;
        _reading = _reading.IsCompleted ? ReadTwiceAsync(found, cancellationToken) : _reading;
    }

    /// <summary>Returns a change with its time and its author, if they are known.</summary>
    public Change Describe(Event change)
    {
        var revision = change.Kv.ModRevision;
        var entry = _entries.GetValueOrDefault(revision)?.FirstOrDefault(entry => IsAuthor(entry, change));
        return new Change(
            KeyText.Write(change.Kv.Key), revision, change.IsDelete ? Change.Deleted : change.Kv.Version == 1 ? "created" : "changed",
            entry is null ? _times.GetValueOrDefault(revision) : Moment.FindTime(entry.Ts),
            entry?.User is "" ? "no user" : entry?.User, entry?.Address);
    }

    private async Task ReadTwiceAsync(Action found, CancellationToken cancellationToken)
    {
        try
        {
            while (_readings-- > 0 && !_isMissing)
            {
                if (await ReadEntriesAsync(cancellationToken))
                {
                    found();
                }

                await Task.Delay(AuditDelay, cancellationToken);
            }
        }
        catch (Exception failure) when (failure is ApiException or OperationCanceledException)
        {
            // The user has left the page, or the next change tries it again.
        }
    }

    /// <summary>
    /// Reads the entries for changes that have none yet. A change without an entry in two responses of all members has none, such as one
    /// from before the log began.
    /// </summary>
    /// <returns>Whether the authors or the missing members have changed.</returns>
    private async Task<bool> ReadEntriesAsync(CancellationToken cancellationToken)
    {
        long[] revisions = [.. _wanted.Where(revision => !_entries.ContainsKey(revision))];
        if (revisions.Length == 0)
        {
            return false;
        }

        var found = await recipes.FindAuditAsync(revisions, cancellationToken);
        if (found is null)
        {
            _isMissing = true;
            return false;
        }

        foreach (var entries in found.Entries.GroupBy(static entry => entry.Revision))
        {
            _entries[entries.Key] = [.. entries];
        }

        long[] unknown = [.. revisions.Where(revision => !_entries.ContainsKey(revision))];
        var before = MissingMembers;
        MissingMembers = unknown.Length > 0 ? found.OtherMembers : [];
        foreach (var revision in unknown.Where(revision => MissingMembers.Count == 0 && !_missed.Add(revision)))
        {
            _entries[revision] = [];
        }

        return found.Entries.Length > 0 || !before.SequenceEqual(MissingMembers);
    }

    /// <summary>
    /// Requests that change no key have the revision of the store, which is that of the change before them. So the entry has to name the
    /// key, unless the request had very many keys, or deleted them with their lease.
    /// </summary>
    private static bool IsAuthor(AuditEntry entry, Event change) => entry.Code == "OK"
        && (entry.Keys.Any(keys => RangeOf(keys).Contains(change.Kv.Key)) || entry.MoreKeys > 0
            || (change.IsDelete && entry.Method.EndsWith("/LeaseRevoke", StringComparison.Ordinal)));

    private static KeyRange RangeOf(AuditKeys keys) => new(KeyText.Read(keys.Key), KeyText.Read(keys.RangeEnd));
}
