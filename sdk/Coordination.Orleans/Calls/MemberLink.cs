using System.Collections.Concurrent;
using Coordination.Silo.Contracts;
using Orleans;

namespace Coordination.Orleans;

/// <summary>
/// Calls the grains of one member, and tracks its health. Orleans does not report whether a failed call was delivered. Therefore an idle
/// member is pinged before a write, and during a slow call. Thread-safe.
/// </summary>
internal sealed class MemberLink(ulong member, IGrainFactory grains, TimeSpan pingTimeout, TimeProvider time)
{
    /// <summary>The interval of pings while a call waits, or while the member is down.</summary>
    private static readonly TimeSpan PingInterval = TimeSpan.FromMilliseconds(500);

    private readonly ConcurrentDictionary<uint, IStoreGrain> _grains = new();
    private readonly Lock _lock = new();
    private Task<bool> _pinging = Task.FromResult(false);
    private volatile WriteSession _session = new(Guid.Empty);
    private volatile string? _failure;

    /// <summary>Whether the last ping got no response. A stopping member responds, and still completes its calls.</summary>
    private volatile bool _isSilent;
    private long _heardAt;
    private long _pingedAt;

    /// <summary>Gets the id of the member.</summary>
    public ulong Member => member;

    /// <summary>Gets the reason why the member counts as down; null while it does not.</summary>
    public string? Failure => _failure;

    /// <summary>Gets a value that indicates whether the member has responded so recently that it gets calls without a ping.</summary>
    public bool IsTrusted => _failure is null && _session.Id != Guid.Empty
        && time.GetElapsedTime(Volatile.Read(ref _heardAt)) < StoreGrains.TrustTime;

    public IStoreGrain GetGrain(uint partition) =>
        _grains.GetOrAdd(partition, static (id, link) => StoreGrains.GetReplica(link.grains, id, link.member), (grains, member));

    /// <summary>Returns whether the member serves. Concurrent callers share a ping.</summary>
    public Task<bool> PingAsync()
    {
        lock (_lock)
        {
            if (_pinging.IsCompleted)
            {
                _pinging = Task.Run(SendPingAsync);
                _pingedAt = time.GetTimestamp();
            }

            return _pinging;
        }
    }

    /// <summary>Finds out in the background whether a member that is down has returned.</summary>
    public void Revisit()
    {
        if (time.GetElapsedTime(Volatile.Read(ref _pingedAt)) > PingInterval)
        {
            _ = PingAsync();
        }
    }

    /// <summary>Makes a call that the member processes at most once.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no reply; the status says whether the call may have been processed.</exception>
    public async Task<StoreReply> WriteAsync(uint partition, StoreCall call, CancellationToken cancellationToken)
    {
        var session = _session;
        var sentAt = time.GetTimestamp();
        var reply = await CallAsync(partition, grain => grain.WriteAsync(call, session.Id, session.NextNumber()), cancellationToken)
            .ConfigureAwait(false);
        if (reply.Outcome != StoreOutcome.SessionUnknown)
        {
            return reply;
        }

        // If the write was sent after the member discarded its sessions, no duplicate can have been applied. The factor allows for clock
        // drift.
        Volatile.Write(ref _heardAt, 0);
        return time.GetElapsedTime(sentAt) < reply.Remembered * 0.9
            ? throw GrainFailures.NotSent("The member has started again.")
            : reply;
    }

    /// <summary>Makes a call, and waits for its reply for as long as the member responds.</summary>
    /// <exception cref="Grpc.Core.RpcException">There is no reply, and the call may have been processed.</exception>
    public async Task<StoreReply> CallAsync(uint partition, Func<IStoreGrain, Task<StoreReply>> call, CancellationToken cancellationToken)
    {
        try
        {
            var calling = call(GetGrain(partition));
            calling.Ignore();
            await WaitAsync(calling, cancellationToken).ConfigureAwait(false);
            var reply = await calling.ConfigureAwait(false);
            if (reply.Outcome == StoreOutcome.NotServing)
            {
                _failure = "it does not serve now";
            }
            else if (reply.Outcome is StoreOutcome.Done or StoreOutcome.Ended)
            {
                Volatile.Write(ref _heardAt, time.GetTimestamp());
            }

            return reply;
        }
        catch (Exception failure) when (!cancellationToken.IsCancellationRequested)
        {
            // The outcome is unknown even after a rejection, because Orleans may have rejected only a duplicate.
            Volatile.Write(ref _heardAt, 0);
            throw GrainFailures.Interrupted($"member {member:x}: {GrainFailures.ReasonOf(failure)}");
        }
    }

    private async Task WaitAsync(Task calling, CancellationToken cancellationToken)
    {
        while (true)
        {
            await calling.WaitAsync(PingInterval, time, cancellationToken).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (calling.IsCompleted)
            {
                return;
            }

            cancellationToken.ThrowIfCancellationRequested();
            if (time.GetElapsedTime(Volatile.Read(ref _heardAt)) > PingInterval)
            {
                var pinging = PingAsync();
                await Task.WhenAny(calling, pinging).WaitAsync(cancellationToken).ConfigureAwait(false);
                if (!calling.IsCompleted && !await pinging.ConfigureAwait(false) && _isSilent)
                {
                    throw new TimeoutException();
                }
            }
        }
    }

    private async Task<bool> SendPingAsync()
    {
        try
        {
            var pinging = GetGrain(0).PingAsync(_session.Id);
            pinging.Ignore();
            var session = await pinging.WaitAsync(pingTimeout, time).ConfigureAwait(false);
            if (session != Guid.Empty && session != _session.Id)
            {
                _session = new WriteSession(session);
            }

            Volatile.Write(ref _heardAt, time.GetTimestamp());
            (_isSilent, _failure) = (false, session == Guid.Empty ? "it does not serve now" : null);
        }
        catch (Exception failure)
        {
            // Orleans reports an unreachable silo with many exception types. Any of them marks the member as down.
            (_isSilent, _failure) = (true, GrainFailures.ReasonOf(failure));
        }

        return _failure is null;
    }

    private sealed class WriteSession(Guid id)
    {
        private long _lastNumber;

        public Guid Id => id;

        public long NextNumber() => Interlocked.Increment(ref _lastNumber);
    }
}
