using System.Diagnostics.CodeAnalysis;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>Cancels a holder's work after its <see cref="LockOptions.MaxHoldTime"/>. It never releases the lock. Thread-safe.</summary>
[SuppressMessage("Design", "CA1001", Justification = "The source has no timer and no handle, and its token outlives the hold.")]
internal sealed partial class HoldLimit
{
    private readonly CoordinationNamespace _store;
    private readonly Key _name;
    private readonly KeyOwnership _ownership;
    private readonly CancellationTokenSource _work;
    private readonly ITimer _timer;
    private volatile bool _isExceeded;

    public HoldLimit(CoordinationNamespace store, Key name, KeyOwnership ownership, TimeSpan limit, TimeProvider time)
    {
        (_store, _name, _ownership, Limit) = (store, name, ownership, limit);
        _work = CancellationTokenSource.CreateLinkedTokenSource(ownership.LostToken);
        _timer = time.CreateTimer(static own => ((HoldLimit)own!).Expire(), this, limit, Timeout.InfiniteTimeSpan);
    }

    public TimeSpan Limit { get; }

    /// <summary>Gets a token that is cancelled when the limit is exceeded, or the lock is lost.</summary>
    public CancellationToken Token => _work.Token;

    public bool IsExceeded => _isExceeded;

    public void Stop() => _timer.Dispose();

    [LoggerMessage(
        7655, LogLevel.Warning,
        "The lock {Lock} has been held for its MaxHoldTime of {Limit}, so its work was cancelled. Other processes wait until the handle is "
        + "disposed.")]
    private static partial void LogExceeded(ILogger logger, Key @lock, TimeSpan limit);

    private void Expire()
    {
        if (_ownership.IsLost)
        {
            return;
        }

        _isExceeded = true;
        _store.Scope.Cancel(_work);
        RecipeTelemetry.LockOverdue(_name);
        LogExceeded(_store.LoggerFactory.CreateLogger<DistributedMutex>(), _store.Prefix.Append(_name), Limit);
    }
}
