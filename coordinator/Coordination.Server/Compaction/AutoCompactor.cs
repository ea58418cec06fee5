namespace Coordination.Server.Compaction;

/// <summary>Compacts one partition automatically if this member is its leader. Only the replica's keeper uses it.</summary>
internal sealed partial class AutoCompactor
{
    private readonly ICompactable _store;
    private readonly IRetentionPolicy _policy;
    private readonly ILogger _logger;
    private bool _hasStarted;

    private AutoCompactor(ICompactable store, IRetentionPolicy policy, ILogger logger)
    {
        _store = store;
        _policy = policy;
        _logger = logger;
    }

    /// <summary>Returns the interval at which <see cref="RunAsync"/> must be called; null if the options disable compaction.</summary>
    public static TimeSpan? FindInterval(AutoCompactionOptions options, TimeProvider time) => CreatePolicy(options, time)?.Interval;

    /// <summary>Creates a compactor. Returns null if the options disable compaction.</summary>
    public static AutoCompactor? Create(AutoCompactionOptions options, ICompactable store, TimeProvider time, ILogger logger) =>
        CreatePolicy(options, time) is { } policy ? new AutoCompactor(store, policy, logger) : null;

    /// <summary>Compacts if that is due. The first call only notes the revision at the start, which the first compaction uses.</summary>
    public async Task RunAsync()
    {
        var found = _policy.FindRevision(_store.Revision, _hasStarted && _store.IsLeader);
        _hasStarted = true;
        if (found is not { } revision)
        {
            return;
        }

        if (await TryCompactAsync(revision))
        {
            _policy.OnCompacted(revision);
            Log.Compacted(_logger, _store.Partition, revision);
        }
        else
        {
            Log.NotCompacted(_logger, _store.Partition, revision, _policy.Interval);
        }
    }

    private static IRetentionPolicy? CreatePolicy(AutoCompactionOptions options, TimeProvider time) => options switch
    {
        { Period: { } period } => new PeriodicRetention(period, time),
        { Revisions: { } revisions } => new RevisionRetention(revisions),
        _ => null,
    };

    private async Task<bool> TryCompactAsync(long revision)
    {
        try
        {
            return await _store.CompactAsync(revision);
        }
        catch (Exception)
        {
            // Allocating the command can fail, for example. The next call retries the compaction.
            return false;
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 5201, Level = LogLevel.Information,
            Message = "compacted partition {Partition} automatically to revision {Revision}")]
        public static partial void Compacted(ILogger logger, uint partition, long revision);

        [LoggerMessage(
            EventId = 5202, Level = LogLevel.Warning,
            Message = "could not compact partition {Partition} automatically to revision {Revision}; next try in {Interval}")]
        public static partial void NotCompacted(ILogger logger, uint partition, long revision, TimeSpan interval);
    }
}
