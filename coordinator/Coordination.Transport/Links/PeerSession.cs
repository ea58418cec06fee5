using Coordination.Transport.Forwarding;
using Coordination.Transport.Hosting;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Transport.Links;

/// <summary>
/// The connections to a peer, with streams of messages and of forwarded requests, which end together. Owned by the link's loop.
/// </summary>
internal sealed class PeerSession : IDisposable
{
    /// <summary>The number of times within the timeout of a ping that other data from the peer is looked for.</summary>
    private const int LooksPerTimeout = 4;

    /// <summary>The number of timeouts after which a ping fails although the peer is alive.</summary>
    private const int TimeoutsMax = 6;

    /// <summary>The time between two pings. The second one after a loss of bytes finds it.</summary>
    private static readonly TimeSpan CheckInterval = TimeSpan.FromSeconds(2);

    private readonly TimeSpan _pingTimeout;
    private readonly TimeProvider _time;
    private readonly int _receiveBytesMax;
    private readonly Func<PeerAddress>? _getAddress;
    private readonly GrpcChannel _channel;
    private readonly PeerTransport.PeerTransportClient _client;
    private readonly Metadata _greeting;
    private readonly CancellationTokenSource _ending;
    private readonly AsyncClientStreamingCall<MessageBatch, MessagesEnd> _messages;
    private MessageConnection? _connection;
    private Stream? _forwards;
    private bool _acceptsUrgent;
    private volatile bool _isPingOverdue;

    private PeerSession(PeerTransportOptions options, MemberId peer, Uri url, TimeProvider time, CancellationToken stopping)
    {
        _time = time;
        _pingTimeout = options.PingInterval + options.PingTimeout;
        _receiveBytesMax = options.ReceiveBytesMax;
        _getAddress = options.GetAddress;
        _ending = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        _channel = PeerChannels.Open(options, url);
        _client = new PeerTransport.PeerTransportClient(_channel);
        _greeting = Handshake.Greet(options, peer);
        _messages = _client.Messages(_greeting, cancellationToken: _ending.Token);
    }

    /// <summary>Gets the frames of the direct connection for forwarded requests.</summary>
    public FrameCounts ForwardFrames { get; } = new();

    /// <summary>Gets a value that indicates whether a ping has waited for half of its timeout. Thread-safe.</summary>
    public bool IsPingOverdue => _isPingOverdue;

    /// <summary>Connects, and waits until the peer has accepted.</summary>
    /// <exception cref="RpcException">The peer cannot be reached, or rejects the call.</exception>
    /// <exception cref="TimeoutException">The peer does not respond in time.</exception>
    /// <exception cref="IOException">The server at the URL is not a member of a cluster.</exception>
    public static async Task<PeerSession> OpenAsync(
        PeerTransportOptions options, MemberId peer, Uri url, TimeProvider time, CancellationToken stopping)
    {
        var session = new PeerSession(options, peer, url, time, stopping);
        try
        {
            var headers = await session.HandshakeAsync(options.HandshakeTimeout, time, stopping).ConfigureAwait(false);
            session._acceptsUrgent = Handshake.AcceptsUrgentRequests(headers);
            if (await TryOpenAsync(DirectPurpose.Messages).ConfigureAwait(false) is { } messages)
            {
                session._connection = new MessageConnection(messages, session._ending.Token);
                session._forwards = await TryOpenAsync(DirectPurpose.Forwards).ConfigureAwait(false);
            }

            return session;

            async Task<Stream?> TryOpenAsync(DirectPurpose purpose) => Handshake.Accepts(headers, purpose)
                ? await DirectConnection.TryOpenAsync(options, peer, url, purpose, session._ending.Token).ConfigureAwait(false)
                : null;
        }
        catch
        {
            session.Dispose();
            throw;
        }
    }

    /// <summary>Transfers messages and requests until one of the streams ends.</summary>
    public Task RunAsync(
        MessageSender sender, Forwarder forwarder, Forwarder urgent, Action<TimeSpan> roundTripMeasured, Func<long> countReceived)
    {
        var batches = _connection ?? (IBatchStream)new GrpcBatchStream(_messages);
        return StreamTasks.UntilFirstEndsAsync(
            _ending,
            PingAsync(roundTripMeasured, countReceived),
            sender.RunAsync(batches, _ending.Token),
            _acceptsUrgent ? ForwardUrgentAsync(urgent) : _messages.ResponseAsync,
            ForwardAsync(forwarder),
            _messages.ResponseAsync,
            _connection?.Ended ?? _messages.ResponseAsync);
    }

    public void Dispose()
    {
        // A step that failed to start may have left others running. They must not share the sender with the next session.
        _ending.Cancel();
        _connection?.Dispose();
        _forwards?.Dispose();
        _messages.Dispose();
        _channel.Dispose();
        _ending.Dispose();
    }

    private async Task ForwardAsync(Forwarder forwarder)
    {
        if (_forwards is { } stream)
        {
            await forwarder.RunAsync(
                new FramedWriter<RequestBatch>(stream, ForwardFrames),
                new FramedReader<AnswerBatch>(new BufferedStream(stream), AnswerBatch.Parser, _receiveBytesMax, ForwardFrames),
                _ending.Token).ConfigureAwait(false);
        }
        else
        {
            using var call = _client.Forward(_greeting, cancellationToken: _ending.Token);
            await forwarder.RunAsync(call.RequestStream, call.ResponseStream, _ending.Token).ConfigureAwait(false);
        }
    }

    /// <summary>Uses the connection for calls, which has only pings otherwise.</summary>
    private async Task ForwardUrgentAsync(Forwarder urgent)
    {
        using var call = _client.ForwardUrgent(_greeting, cancellationToken: _ending.Token);
        await urgent.RunAsync(call.RequestStream, call.ResponseStream, _ending.Token).ConfigureAwait(false);
    }

    /// <summary>
    /// Measures round trips, and ends the session when a direct connection has lost frames. Pings take the connection for calls, so they
    /// arrive nevertheless.
    /// </summary>
    private async Task PingAsync(Action<TimeSpan> measured, Func<long> countReceived)
    {
        while (true)
        {
            var ping = CreatePing();
            var began = _time.GetTimestamp();
            try
            {
                using var call = _client.PingAsync(ping, _greeting, cancellationToken: _ending.Token);
                await WaitForPingAsync(call.ResponseAsync, countReceived).ConfigureAwait(false);
                Check(await call.ResponseAsync.ConfigureAwait(false));
            }
            catch (RpcException unknown) when (unknown.StatusCode == StatusCode.Unimplemented)
            {
                // Older releases reject the unknown call. The rejection takes the same round trip.
            }

            measured(_time.GetElapsedTime(began));
            await Task.Delay(CheckInterval, _time, _ending.Token).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Waits for the response to a ping. On a slow link it is queued behind other data, so the timeout counts from the peer's last bytes.
    /// </summary>
    private async Task WaitForPingAsync(Task response, Func<long> countReceived)
    {
        var received = countReceived();
        for (int looks = 0, silent = 0; !response.IsCompleted; looks++)
        {
            if (silent == LooksPerTimeout || looks == TimeoutsMax * LooksPerTimeout)
            {
                throw new IOException("The peer does not respond to pings.");
            }

            _isPingOverdue = looks >= LooksPerTimeout / 2;
            await response.WaitAsync(_pingTimeout / LooksPerTimeout, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var before = received;
            received = countReceived();
            silent = received == before ? silent + 1 : 0;
        }

        _isPingOverdue = false;
    }

    private PingRequest CreatePing()
    {
        var ping = _getAddress?.Invoke() is { } own ? new PingRequest { Urls = { own.Urls }, UrlsVersion = own.Version } : new();
        if (_connection is not null)
        {
            ping.MessageFrames = _connection.Frames.Written;
            ping.MessageBytes = _connection.Frames.BytesWritten;
        }

        if (_forwards is not null)
        {
            ping.RequestFrames = ForwardFrames.Written;
            ping.RequestBytes = ForwardFrames.BytesWritten;
        }

        return ping;
    }

    private void Check(PingResponse response)
    {
        if (response.HasLostFrames || ForwardFrames.HasLost(response.HasAnswerFrames ? response.AnswerFrames : null, response.AnswerBytes))
        {
            throw new IOException("A connection has lost bytes.");
        }
    }

    private async Task<Metadata> HandshakeAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellation)
    {
        try
        {
            var headers = await _messages.ResponseHeadersAsync.WaitAsync(timeout, time, cancellation).ConfigureAwait(false);
            if (headers.GetValue(Handshake.AnsweredBy) is null)
            {
                // A rejection has no headers, only a status.
                await _messages.ResponseAsync.WaitAsync(timeout, time, cancellation).ConfigureAwait(false);
                throw new IOException("The server at this URL is not a member of a cluster.");
            }

            return headers;
        }
        catch (TimeoutException late)
        {
            throw new TimeoutException($"There was no answer within {timeout.TotalSeconds} s.", late);
        }
    }
}
