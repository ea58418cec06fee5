using System.Buffers;
using Coordination.Api.Applications;
using Coordination.Api.Calls;
using Coordination.Api.Requests.Work;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Api.Admission;

/// <summary>
/// The admission of one call: its priority, its memory and its turn for the CPU. Every entrance opens one before it parses the request,
/// and disposes it after the response. Thread-safe.
/// </summary>
internal sealed class Ticket(ClientMemory memory, CallPolicy policy, Entrance entrance, IFeatureCollection? features = null)
    : CallMemory(memory, Cost.CopiesOf(policy.Payload, entrance))
{
    /// <summary>Keeps a third of a connection's usage free, which limits it to 75% of the memory that others do not use.</summary>
    private const int SparedPart = 3;

    private readonly Lock _lock = new();
    private ConnectionMemory? _connection;
    private ConnectionStreams? _streams;
    private ApplicationAccount? _application;
    private int _bytes;
    private long _watchBytes;
    private bool _isSession;

    /// <summary>Gets the ticket of the call that the current code works for, or null.</summary>
    public static new Ticket? Current => CallMemory.Current as Ticket;

    public override Priority Priority => policy.Priority;

    public override long SparedBytes => Math.Max((_connection?.Bytes ?? 0) / SparedPart, SparedDataBytes);

    /// <remarks>Limits an application to half of the memory that other clients are not using.</remarks>
    public override long SparedDataBytes => _application?.WatchBytes ?? 0;

    public override bool HasBacklog => _connection?.Buffers?.HasBacklog == true;

    /// <summary>Gets or sets the request whose response can be a <see cref="StreamedRange"/>; null for none.</summary>
    public RangeRequest? StreamableRequest { get; set; }

    /// <summary>Gets or sets the keys of the response, if they are read while it is sent.</summary>
    public StreamedRange? Streamed { get; set; }

    public CancellationToken Aborted => features?.Get<IHttpRequestLifetimeFeature>()?.RequestAborted ?? default;

    private bool IsUnary => entrance < Entrance.Stream;

    /// <summary>Gets the HTTP/2 memory limit for this call, or null. Lock calls are exempt, because they can wait a long time.</summary>
    private Http2Connections? Http2 =>
        IsUnary && Priority < Priority.High && _connection?.Streams is not null ? Memory.Http2Connections : null;

    /// <summary>Gets a value that indicates whether the client has neither ended nor canceled its HTTP/2 request.</summary>
    private bool IsRequestUnfinished =>
        features?.Get<IHttpRequestTrailersFeature>() is { Available: false } && !Aborted.IsCancellationRequested;

    /// <summary>Counts this stream of renewals and its connection as a session, until the call ends.</summary>
    public void BeginSession()
    {
        lock (_lock)
        {
            _isSession = _isSession || (_bytes > 0 && _connection?.TryBeginSession(_bytes) == true);
        }
    }

    /// <summary>Counts the watches and waits of this call, with their messages, for an application.</summary>
    public void ChargeTo(ApplicationAccount application)
    {
        lock (_lock)
        {
            if (_application is null)
            {
                _application = application;
                application.AddWatchBytes(_watchBytes);
            }
        }
    }

    /// <summary>Reserves the memory of the call itself, or returns false.</summary>
    public bool TryOpen()
    {
        _connection = features?.Get<ConnectionMemory>();
        _streams = _connection?.Streams;
        if (_streams?.BeginCall(Priority) == false)
        {
            Report(Shortage.Bursts);
            return false;
        }

        if (HasBacklog)
        {
            Report(Shortage.Backlog);
            return false;
        }

        // Many connections can use up the memory for streams. A quiet one must still be able to renew its leases.
        var use = IsUnary || _connection?.Bytes <= 2 * Cost.CallBytes ? MemoryUse.Call : MemoryUse.Stream;
        return TryAdd(use, IsUnary ? Cost.CallBytes : Cost.OfStream(features?.Get<IHttpRequestFeature>()?.Headers));
    }

    /// <summary>Delays the call while the CPU is overloaded.</summary>
    /// <param name="gate">The gate of the member.</param>
    /// <param name="length">The length of the request; null if it has not been read.</param>
    /// <exception cref="RefusedException">The client has ended the call, or the member has no memory to keep the request.</exception>
    public Task WaitForTurnAsync(OverloadGate gate, long? length = null)
    {
        if (!policy.TakesTurns(length ?? long.MaxValue) || gate.TryEnter())
        {
            return Task.CompletedTask;
        }

        HoldRequest(length >= ClientMemory.LargeBytesMin ? length.Value * BufferedCopies : 0);

        // The user is not known yet, and one client can have hundreds of connections.
        var headers = features?.Get<IHttpRequestFeature>()?.Headers;
        var address = features?.Get<IHttpConnectionFeature>()?.RemoteIpAddress;
        var client = HashCode.Combine(address, headers?["token"], headers?.Authorization, headers?["X-Consul-Token"]);
        return gate.WaitAsync(client, Priority, Aborted);
    }

    /// <summary>Reserves the data of a request ahead of <see cref="HoldMessage"/>, which cannot wait.</summary>
    /// <exception cref="RefusedException">The memory is not available.</exception>
    public ValueTask HoldLargeMessageAsync<T>(MessageParser<T> parser, in ReadOnlySequence<byte> message)
        where T : IMessage<T> =>
        Cost.OfMessage(parser, message, IsUnary) is (_, > 0 and var data) ? HoldOrWaitAsync(data) : ValueTask.CompletedTask;

    /// <summary>Reserves the memory of a request before it is parsed.</summary>
    /// <exception cref="Grpc.Core.RpcException">The memory is not available.</exception>
    public void HoldMessage<T>(MessageParser<T> parser, in ReadOnlySequence<byte> message)
        where T : IMessage<T>
    {
        // Like streams, costly requests leave a part of the memory to ordinary calls.
        var (call, data) = Cost.OfMessage(parser, message, IsUnary);
        if (call > 0 && !TryAdd(call < ClientMemory.LargeBytesMin ? MemoryUse.Call : MemoryUse.Stream, (int)call))
        {
            throw EtcdErrors.Refuse(EtcdErrors.TooManyRequests);
        }

        try
        {
            if (data > 0)
            {
                HoldRequest(data);
            }
        }
        catch (RefusedException refused)
        {
            ClientRefusals.SendCause(IsUnary ? features : null, refused.Refusal.Cause);
            throw EtcdErrors.Refuse(refused.Refusal);
        }
    }

    public override void OnReserved(bool isData, long growth)
    {
        base.OnReserved(isData, growth);
        _connection?.Add(isData ? 0 : growth);
        lock (_lock)
        {
            _watchBytes += growth;
            _application?.AddWatchBytes(growth);
        }
    }

    public override void Abort()
    {
        // Kestrel reuses the features for another request, so this one must not end in the meantime.
        lock (_lock)
        {
            if (_bytes > 0)
            {
                features?.Get<IHttpRequestLifetimeFeature>()?.Abort();
            }
        }
    }

    public override void Dispose()
    {
        lock (_lock)
        {
            if (_isSession)
            {
                _isSession = false;
                _connection!.EndSession();
            }

            Memory.Return(MemoryUse.Call, _bytes);
            Http2?.AddCallBytes(-_bytes);
            _connection?.Add(-_bytes);
            _bytes = 0;
        }

        base.Dispose();
        if (Interlocked.Exchange(ref _streams, null) is { } streams)
        {
            streams.EndCall();
            if (IsRequestUnfinished || _connection!.Buffers!.IsBlocked)
            {
                _connection!.OnUnfinishedRequest();
            }
        }
    }

    /// <summary>An open stream can be sending its headers on another thread, so only the log gets its cause.</summary>
    private void Report(Shortage shortage)
    {
        Memory.Report(shortage);
        ClientRefusals.SendCause(IsUnary || _bytes == 0 ? features : null, MemoryRefusals.CauseOf(shortage));
    }

    private bool TryAdd(MemoryUse use, int bytes)
    {
        var claim = new Claim(use, bytes, Priority, SparedBytes);
        var shortage = Http2?.HasRoom(claim, Memory.Capacity) == false ? Shortage.Connections : Memory.Take(claim);
        if (shortage != Shortage.None)
        {
            Report(shortage);
            return false;
        }

        _bytes += bytes;
        Http2?.AddCallBytes(bytes);
        _connection?.Add(bytes);
        return true;
    }
}
