using System.Collections.Frozen;
using System.Threading.RateLimiting;
using Coordination.Api.Admission;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Access;

/// <summary>
/// Limits what each user can do on this member: requests and bytes in a second, and open watches. Limits that are off cost nothing. Idle
/// users take no memory. Thread-safe.
/// </summary>
internal sealed class UserLimits(EtcdServiceOptions options) : IDisposable
{
    /// <summary>The number of watch streams that a user can have beyond one for each watch.</summary>
    public const int IdleStreamsMax = 100;

    private static readonly TimeSpan Period = TimeSpan.FromSeconds(1);

    private readonly FrozenSet<string> _unlimited = options.UnlimitedUsers.ToFrozenSet(StringComparer.Ordinal);
    private readonly PartitionedRateLimiter<string>? _requests = CreateBuckets(options.UserRequestsPerSecond, queued: 0);

    /// <summary>
    /// The size of a response is only known when it is sent. What the bucket does not have waits in its queue, and keeps it empty.
    /// </summary>
    private readonly PartitionedRateLimiter<string>? _bytes = CreateBuckets(options.UserBytesPerSecond, queued: int.MaxValue);

    private readonly PartitionedRateLimiter<string>? _watches = CreateCounts(options.UserWatchesMax, 0);
    private readonly PartitionedRateLimiter<string>? _streams = CreateCounts(options.UserWatchesMax, IdleStreamsMax);

    /// <summary>Gets a value that indicates whether users have limits.</summary>
    public bool IsOn => _requests is not null || _bytes is not null || _watches is not null;

    /// <summary>Counts a request.</summary>
    /// <exception cref="RpcException">The user has reached a limit.</exception>
    public void Admit(Caller caller, object? request)
    {
        if (FindLimited(caller) is not { } user)
        {
            return;
        }

        if (!TryAcquire(_requests, user, 1))
        {
            throw EtcdErrors.Refuse(EtcdErrors.UserLimit("user-requests-per-second", options.UserRequestsPerSecond));
        }

        if (!TryAcquire(_bytes, user, 0))
        {
            throw EtcdErrors.Refuse(EtcdErrors.UserLimit("user-bytes-per-second", options.UserBytesPerSecond));
        }

        OnMessage(caller, request);
    }

    /// <summary>Counts the bytes of a message.</summary>
    public void OnMessage(Caller caller, object? message)
    {
        if (_bytes is not null && message is IMessage counted && FindLimited(caller) is { } user)
        {
            var streamed = message is RangeResponse ? Ticket.Current?.Streamed : null;
            OnBytes(user, (long)counted.CalculateSize() + (streamed?.Length ?? 0));
        }
    }

    /// <summary>Counts bytes.</summary>
    public void OnBytes(string user, long bytes)
    {
        if (_bytes is not null)
        {
            _ = PayAsync(_bytes, user, bytes);
        }
    }

    /// <summary>Returns the name of a user with limits; null for others, and for callers without a user.</summary>
    public string? FindLimited(Caller caller) =>
        caller.User is { } user && !_unlimited.Contains(user) && !(caller.Application is { } name && _unlimited.Contains(name))
            ? user
            : null;

    /// <summary>Returns a permit for an open watch, or the refusal.</summary>
    public (RateLimitLease? Permit, Status? Refusal) OpenWatch(string user)
    {
        var permit = _watches?.AttemptAcquire(user);
        if (permit is null or { IsAcquired: true })
        {
            return (permit, null);
        }

        permit.Dispose();
        return (null, EtcdErrors.UserLimit("user-watches", options.UserWatchesMax));
    }

    /// <summary>Counts a watch stream, which takes memory even without watches. Disposal of the result ends it.</summary>
    /// <exception cref="RpcException">The user has reached the limit.</exception>
    public IDisposable? OpenStream(string user) => _streams?.AttemptAcquire(user) is var permit && permit is null or { IsAcquired: true }
        ? permit
        : throw EtcdErrors.Refuse(EtcdErrors.UserLimit("user-watches", options.UserWatchesMax));

    /// <inheritdoc/>
    public void Dispose()
    {
        _requests?.Dispose();
        _bytes?.Dispose();
        _watches?.Dispose();
        _streams?.Dispose();
    }

    private static PartitionedRateLimiter<string>? CreateCounts(long limit, int extra) => limit == 0 ? null
        : PartitionedRateLimiter.Create<string, string>(user => RateLimitPartition.GetConcurrencyLimiter(
            user, _ => new ConcurrencyLimiterOptions { PermitLimit = (int)Math.Min(limit + extra, int.MaxValue) }));

    private static PartitionedRateLimiter<string>? CreateBuckets(int perSecond, int queued) => perSecond == 0 ? null
        : PartitionedRateLimiter.Create<string, string>(user => RateLimitPartition.GetTokenBucketLimiter(
            user,
            _ => new TokenBucketRateLimiterOptions
            {
                TokenLimit = perSecond,
                TokensPerPeriod = perSecond,
                ReplenishmentPeriod = Period,
                QueueLimit = queued,
            }));

    private static bool TryAcquire(PartitionedRateLimiter<string>? limiter, string user, int permits)
    {
        using var lease = limiter?.AttemptAcquire(user, permits);
        return lease is null or { IsAcquired: true };
    }

    private async Task PayAsync(PartitionedRateLimiter<string> bytes, string user, long owed)
    {
        while (owed > 0)
        {
            // First what the bucket has: a permit that is not available as a whole would leave it as it is.
            var available = bytes.GetStatistics(user)?.CurrentAvailablePermits ?? 0;
            var part = (int)Math.Min(owed, available > 0 ? available : options.UserBytesPerSecond);
            using var lease = await bytes.AcquireAsync(user, part).ConfigureAwait(false);
            owed = lease.IsAcquired ? owed - part : 0;
        }
    }
}
