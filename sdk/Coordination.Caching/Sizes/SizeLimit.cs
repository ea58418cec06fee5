using Microsoft.Extensions.Logging;

namespace Coordination.Caching;

/// <summary>
/// Limits the size that the keys with a prefix and their history take in the store, for all instances together. An instance reserves
/// space in portions (<see cref="SharedSize"/>), so most writes need no further request. Thread-safe.
/// </summary>
internal sealed partial class SizeLimit
{
    /// <summary>The limit, divided by the largest portion.</summary>
    private const int PortionsMin = 128;

    /// <summary>The quota for which the default limits are meant.</summary>
    private const double QuotaBytesDefault = 2L << 30;

    private static readonly TimeSpan QuotaInterval = TimeSpan.FromMinutes(1);
    private static readonly TimeSpan RetryInterval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromMinutes(1);

    private readonly object _lock = new();
    private readonly SharedSize _shared;
    private readonly string _prefix;
    private readonly CoordinationNamespace _store;
    private readonly long? _defaultBytes;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private Task _reserving = Task.CompletedTask;
    private long _bytesMax;
    private long? _quotaReadAt;
    private long _available;
    private long _portion;
    private (long Missing, long Timestamp)? _refused;
    private long? _warnedAt;

    /// <summary>Creates a limit. If it equals <paramref name="defaultBytes"/>, it shrinks in proportion to a smaller quota.</summary>
    public SizeLimit(
        CoordinationNamespace store, string prefix, long bytesMax, TimeProvider time, ILogger logger,
        long defaultBytes = StoredSize.LimitDefault)
    {
        _shared = new SharedSize(store, prefix, time, logger);
        (_store, _defaultBytes) = (store, bytesMax == defaultBytes ? defaultBytes : null);
        (_prefix, _bytesMax, _time, _logger) = (prefix, bytesMax, time, logger);
    }

    /// <summary>Gets the reason for a refusal.</summary>
    public string Refusal =>
        $"The keys of '{_prefix}' and their history have reached the limit of {_bytesMax} bytes. Writes continue when keys have expired "
        + "and the store has compacted them. Raise StoreBytesMax, or start the store with a short --auto-compaction-retention.";

    /// <summary>Takes space for a write. Returns false if the limit is reached.</summary>
    /// <exception cref="CoordinationException">The store is away or refuses requests.</exception>
    public async ValueTask<bool> TryTakeAsync(long bytes, CancellationToken cancellationToken)
    {
        while (true)
        {
            Task reserving;
            lock (_lock)
            {
                var missing = bytes - _available;
                if (missing <= 0)
                {
                    _available -= bytes;
                    return true;
                }

                if (_refused is { } last && missing >= last.Missing && _time.GetElapsedTime(last.Timestamp) < RetryInterval)
                {
                    return false;
                }

                _reserving = _reserving.IsCompleted ? ReserveOutsideLockAsync(missing) : _reserving;
                reserving = _reserving;
            }

            await reserving.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Returns space that a write has not needed.</summary>
    public void Return(long bytes)
    {
        lock (_lock)
        {
            _available += bytes;
        }
    }

    /// <summary>Logs that the store has refused a write below this limit, at most once a minute.</summary>
    public void WarnOfFullStore(string reason)
    {
        if (TryBeginWarning())
        {
            LogFullStore(_logger, _prefix, reason);
        }
    }

    /// <summary>Continues on another thread, because the caller holds the lock.</summary>
    private Task ReserveOutsideLockAsync(long missing) => Task.Run(() => ReserveAsync(missing));

    /// <summary>Only one call runs at a time. Portions grow with their use, so that short-lived processes waste little.</summary>
    private async Task ReserveAsync(long missing)
    {
        await FollowQuotaAsync().ConfigureAwait(false);
        _portion = Math.Max(missing, Math.Min(2 * _portion, _bytesMax / PortionsMin));
        long granted;
        try
        {
            granted = await _shared.ReserveAsync(missing, _portion, _bytesMax).ConfigureAwait(false);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            // A user with the permission for only some of the keys must still be able to write them.
            granted = _portion;
            if (TryBeginWarning())
            {
                LogNotLimited(_logger, _prefix, denied.Message);
            }
        }

        lock (_lock)
        {
            _available += granted;
            _refused = granted == 0 ? (missing, _time.GetTimestamp()) : null;
        }

        if (granted == 0 && TryBeginWarning())
        {
            LogReached(_logger, Refusal);
        }
    }

    private async Task FollowQuotaAsync()
    {
        if (_defaultBytes is { } bytes && (_quotaReadAt is not { } last || _time.GetElapsedTime(last) >= QuotaInterval))
        {
            var share = (await _store.KeyValues.FindQuotaAsync().ConfigureAwait(false) / QuotaBytesDefault) ?? 1;
            _bytesMax = Math.Max(StoredSize.LimitMin, (long)(bytes * Math.Min(1, share)));
            _quotaReadAt = _time.GetTimestamp();
        }
    }

    private bool TryBeginWarning()
    {
        lock (_lock)
        {
            var isDue = _warnedAt is not { } last || _time.GetElapsedTime(last) >= WarningInterval;
            _warnedAt = isDue ? _time.GetTimestamp() : _warnedAt;
            return isDue;
        }
    }

    [LoggerMessage(EventId = 20, Level = LogLevel.Warning, Message = "{Refusal}")]
    private static partial void LogReached(ILogger logger, string refusal);

    [LoggerMessage(
        EventId = 21, Level = LogLevel.Warning,
        Message = "The size of '{Prefix}' is not limited. Allow the user to read and write the whole prefix: {Reason}")]
    private static partial void LogNotLimited(ILogger logger, string prefix, string reason);

    [LoggerMessage(EventId = 23, Level = LogLevel.Warning, Message = "New entries of '{Prefix}' are not stored: {Reason}")]
    private static partial void LogFullStore(ILogger logger, string prefix, string reason);
}
