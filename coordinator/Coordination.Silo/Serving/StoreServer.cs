using System.Collections.Concurrent;
using Coordination.Silo.Contracts;
using Coordination.Silo.Hosting;
using Coordination.Silo.Partitions;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Serving;

/// <summary>
/// Serves the store for all grains of one silo. Sessions and streams are kept here, so they survive the activation of a grain. The work
/// runs on the thread pool, because the store must never wait for the scheduler of a grain. Thread-safe.
/// </summary>
internal sealed class StoreServer(LocalNode node, TimeProvider time) : ILifecycleParticipant<ISiloLifecycle>
{
    /// <summary>The limit of open streams. Each watch of a client has one.</summary>
    private const int StreamsMax = 100_000;

    /// <summary>The time for which a stopping silo rejects calls before it continues its shutdown.</summary>
    private static readonly TimeSpan RefusalTime = StoreGrains.TrustTime * 1.5;

    private static readonly Task<StoreReply> NotServing = Task.FromResult(StoreReply.Of(StoreOutcome.NotServing));
    private static readonly Task<StoreReply> Lost = Task.FromResult(StoreReply.Of(StoreOutcome.Lost));

    private readonly WriteSessions _sessions = new(time);
    private readonly ConcurrentDictionary<Guid, ServedStream> _streams = new();
    private readonly Lock _opening = new();
    private int _streamCount;
    private volatile bool _isStopping;
    private volatile bool _hasCallers;

    /// <inheritdoc/>
    /// <remarks>Stages stop in reverse order, so this runs before the silo announces its shutdown.</remarks>
    public void Participate(ISiloLifecycle lifecycle) =>
        lifecycle.Subscribe(nameof(StoreServer), ServiceLifecycleStage.Active + 1, static _ => Task.CompletedTask, StopAsync);

    /// <inheritdoc cref="IStoreGrain.PingAsync"/>
    public Guid Ping(ulong member, Guid session)
    {
        _hasCallers = true;
        return Find(member) is null ? Guid.Empty : _sessions.Renew(session);
    }

    /// <inheritdoc cref="IStoreGrain.ReadAsync"/>
    public Task<StoreReply> CallAsync(ReplicaAddress replica, StoreCall call) =>
        Find(replica.Member) is { } service ? Task.Run(() => service.CallAsync(call, replica.Partition)) : NotServing;

    /// <inheritdoc cref="IStoreGrain.WriteAsync"/>
    public Task<StoreReply> WriteAsync(ReplicaAddress replica, StoreCall call, Guid session, long number) =>
        _sessions.Admit(session, number) is { } refusal ? Task.FromResult(refusal) : CallAsync(replica, call);

    /// <inheritdoc cref="IStoreGrain.SendAsync"/>
    public Task<StoreReply> SendAsync(ulong member, Guid id, long sent, StoreCall call)
    {
        var stream = _streams.GetValueOrDefault(id) ?? (sent == 0 ? Open(member, id, call) : null);
        return stream?.SendAsync(sent, call.Messages) ?? (sent == 0 ? NotServing : Lost);
    }

    /// <inheritdoc cref="IStoreGrain.ReceiveAsync"/>
    public Task<StoreReply> ReceiveAsync(Guid id, long round) => _streams.GetValueOrDefault(id)?.ReceiveAsync(round) ?? Lost;

    /// <inheritdoc cref="IStoreGrain.CloseAsync"/>
    public void Close(Guid id) => _streams.GetValueOrDefault(id)?.Dispose();

    private IStoreService? Find(ulong member) => !_isStopping && node.Find() is { } hosting && hosting.MemberId == member
        ? hosting.Service
        : null;

    private ServedStream? Open(ulong member, Guid id, StoreCall call)
    {
        var service = Find(member);
        ServedStream stream;
        lock (_opening)
        {
            if (service is null || _isStopping || _streamCount == StreamsMax || _streams.ContainsKey(id))
            {
                return _streams.GetValueOrDefault(id);
            }

            _streams[id] = stream = new ServedStream(service, call with { Messages = [] }, time);
            Interlocked.Increment(ref _streamCount);
        }

        stream.Left.UnsafeRegister(
            _ =>
            {
                _streams.TryRemove(id, out var _);
                Interlocked.Decrement(ref _streamCount);
            },
            null);
        return stream;
    }

    private async Task StopAsync(CancellationToken killed)
    {
        lock (_opening)
        {
            _isStopping = true;
        }

        foreach (var stream in _streams.Values)
        {
            stream.Dispose();
        }

        if (_hasCallers)
        {
            await Task.Delay(RefusalTime, time, killed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
