using Coordination.Partitioning.Memory;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>
/// The memory of one connection. It counts what the connection has open, so that it cannot take the memory of all others, and so that an
/// idle one can be closed. Kestrel's loop for the connection owns it. Thread-safe.
/// </summary>
internal sealed class ConnectionMemory(ClientMemory memory, ConnectionContext connection, int ownBytes) : IClientConnection
{
    /// <summary>A member with more memory saves the cost of counting buffers and streams.</summary>
    private const long CountedCapacityMax = 4L << 30;

    /// <summary>The time in which a client must react to the request to close.</summary>
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private readonly IConnectionLifetimeNotificationFeature? _lifetime = connection.Features.Get<IConnectionLifetimeNotificationFeature>();
    private int _ownBytes = ownBytes;
    private long _bytes;
    private long _sessionBytes;
    private long _unfinishedAt;
    private long _usedAt = memory.Time.GetTimestamp();

    public ConnectionBuffers? Buffers { get; private init; }

    public ConnectionStreams? Streams { get; private init; }

    /// <summary>Gets the memory of its calls.</summary>
    public long Bytes => Volatile.Read(ref _bytes);

    /// <summary>Gets or sets a value that indicates whether a call has had a user, or has needed none.</summary>
    public bool HasCaller { get => Volatile.Read(ref field); set => Volatile.Write(ref field, value); }

    /// <inheritdoc/>
    public long? IdleSince => HasCaller && Bytes > 0 ? null : Volatile.Read(ref _usedAt);

    /// <summary>Serves a connection, or closes it if the member has no memory for it.</summary>
    public static async Task ServeAsync(ClientMemory memory, ConnectionContext connection, ConnectionDelegate next, bool isHttp2 = false)
    {
        var bytes = ClientMemory.SecuredConnectionBytes / (connection.Features.Get<ITlsConnectionFeature>() is null ? 2 : 1);
        var pool = connection.Features.Get<IMemoryPoolFeature>();
        using var buffers = pool is null || memory.Capacity > CountedCapacityMax ? null
            : new ConnectionBuffers(memory, pool.MemoryPool, connection.Features.Get<IConnectionSocketFeature>()?.Socket);
        using var streams = buffers is not null && isHttp2 ? new ConnectionStreams(memory) : null;
        var served = new ConnectionMemory(memory, connection, bytes) { Buffers = buffers, Streams = streams };

        // Its first call can be a probe or a renewal. Until then it is idle, so any other work can displace it.
        if (memory.Take(new Claim(MemoryUse.Stream, bytes, Priority.Urgent)) is not Shortage.None and var shortage)
        {
            memory.Report(shortage);
            return;
        }

        try
        {
            if (isHttp2 && !memory.Http2Connections.TryAdd(served, memory.Capacity))
            {
                memory.Report(Shortage.Connections);
                return;
            }

            memory.Connections.Add(served);
            connection.Features.Set(buffers ?? pool);
            connection.Features.Set(served);
            if (streams is not null)
            {
                connection.Features.Get<IConnectionHeartbeatFeature>()
                    ?.OnHeartbeat(static state => ((ConnectionStreams)state).Expire(), streams);
            }

            await next(connection).ConfigureAwait(false);
        }
        finally
        {
            memory.Http2Connections.Remove(served);
            memory.Connections.Remove(served);
            served.ReturnOwnBytes();
        }
    }

    public void Add(long bytes)
    {
        if (Interlocked.Add(ref _bytes, bytes) == 0 && HasCaller)
        {
            Volatile.Write(ref _usedAt, memory.Time.GetTimestamp());
        }
    }

    /// <summary>Counts the connection and a stream of renewals as a session. Returns false if it has one, or no memory is left.</summary>
    public bool TryBeginSession(int streamBytes)
    {
        var bytes = Volatile.Read(ref _ownBytes) + streamBytes;
        if (!HasCaller || Interlocked.CompareExchange(ref _sessionBytes, bytes, 0) != 0)
        {
            return false;
        }

        var hasBegun = memory.TryBeginSession(bytes);
        Volatile.Write(ref _sessionBytes, hasBegun ? bytes : 0);
        return hasBegun;
    }

    public void EndSession() => memory.EndSession(Interlocked.Exchange(ref _sessionBytes, 0));

    /// <summary>
    /// Called when a call has ended, but its client is still sending the request or does not read the response. Kestrel keeps its stream,
    /// so more refusals would only take more memory. If the heap is full, a connection with several such streams is aborted.
    /// </summary>
    public void OnUnfinishedRequest()
    {
        var previous = Interlocked.Exchange(ref _unfinishedAt, memory.Time.GetTimestamp());
        var hasSeveral = previous != 0 && memory.Time.GetElapsedTime(previous) < UnfinishedRequests.KeptTime;
        if (!memory.CanKeepStream(Cost.SpareStreamBytes) && hasSeveral)
        {
            memory.Report(Shortage.Heap);
            connection.Abort(new ConnectionAbortedException("The member has no memory for the refused requests of this connection."));
        }
    }

    /// <inheritdoc/>
    public void Close()
    {
        memory.Http2Connections.OnClosing(this);
        memory.Connections.Remove(this);
        ReturnOwnBytes();
        _ = Task.Run(CloseAsync);
    }

    private void ReturnOwnBytes() => memory.Return(MemoryUse.Stream, Interlocked.Exchange(ref _ownBytes, 0));

    /// <summary>Closes a signed-in connection gracefully, because a call may have just started on it.</summary>
    private async Task CloseAsync()
    {
        if (HasCaller && _lifetime is not null)
        {
            _lifetime.RequestClose();
            do
            {
                await Task.Delay(CloseTimeout, memory.Time).ConfigureAwait(false);
            }
            while (Bytes > 0 || memory.Time.GetElapsedTime(Volatile.Read(ref _usedAt)) < CloseTimeout);
        }

        connection.Abort(new ConnectionAbortedException("The member needs the place of this idle connection."));
    }
}
