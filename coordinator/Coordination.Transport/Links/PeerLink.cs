using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Hosting;
using Coordination.Transport.Snapshots;
using Microsoft.Extensions.Logging;

namespace Coordination.Transport.Links;

/// <summary>
/// The link to one peer. It owns the queue of messages and a loop that connects, encodes and sends. Thread-safe.
/// </summary>
/// <remarks>
/// While the peer is unreachable, each failed attempt drops the queued messages. They are outdated, and the core repeats the messages that
/// are still needed.
/// </remarks>
internal sealed class PeerLink : IAsyncDisposable
{
    /// <summary>The number of timeouts in a row that prolong the next one.</summary>
    private const int TimeoutsMax = 4;

    private readonly PeerTransportOptions _options;
    private readonly IPeerReceiver _receiver;
    private readonly TimeProvider _time;
    private readonly SendQueue _queue;
    private readonly MessageSender _sender;
    private readonly LossReporter _losses;
    private readonly Forwarder _forwarder;
    private readonly Forwarder _urgent;
    private readonly Reconnection _reconnection;
    private readonly PeerOutage _outage;
    private readonly Action<MemberId, TimeSpan> _roundTripMeasured;
    private readonly Action _removed;
    private readonly Func<long> _countPartialBytes;
    private readonly CancellationTokenSource _stop = new();
    private readonly Task _running;
    private volatile LinkState _state = new(null, null);
    private volatile RoundTripTimes _roundTrips = RoundTripTimes.None;
    private volatile FrameCounts _answers = new();
    private volatile PeerSession? _session;
    private long _connectedAt;
    private int _refusals;

    public PeerLink(
        MemberId peer,
        IReadOnlyList<Uri> urls,
        PeerTransportOptions options,
        IPeerReceiver receiver,
        ILogger logger,
        TimeProvider time,
        Action<MemberId, TimeSpan> roundTripMeasured,
        Action removed,
        Func<long> countPartialBytes)
    {
        Peer = peer;
        Urls = urls;
        _options = options;
        _receiver = receiver;
        _time = time;
        _queue = new SendQueue(options.QueueBytesMax);
        _sender = new MessageSender(_queue, Counters, options.BatchBytesMax);
        _losses = new LossReporter(peer, receiver);
        _forwarder = new Forwarder(options, receiver, Counters, time);
        _urgent = new Forwarder(options, receiver, Counters, time);
        _reconnection = new Reconnection(options.ReconnectDelay, options.ReconnectDelayMax, time);
        _outage = new PeerOutage(peer, logger, time);
        _roundTripMeasured = roundTripMeasured;
        _removed = removed;
        _countPartialBytes = countPartialBytes;
        _running = Task.Run(RunAsync);
    }

    public MemberId Peer { get; }

    public IReadOnlyList<Uri> Urls { get; }

    public PeerCounters Counters { get; } = new();

    public bool IsConnected => _state.ConnectedSince is not null;

    /// <summary>Gets when the connection was opened; null without one.</summary>
    public DateTimeOffset? ConnectedSince => _state.ConnectedSince;

    /// <inheritdoc cref="PeerSession.IsPingOverdue"/>
    public bool IsPingOverdue => _session?.IsPingOverdue == true;

    /// <summary>Gets the frames with the peer's answers on the latest connection.</summary>
    public FrameCounts Answers => _answers;

    /// <summary>Gets the token that ends streams from the peer when it is removed or gets other URLs.</summary>
    public CancellationToken Stopping => _stop.Token;

    /// <summary>Queues a message. If the queue is full, the message is lost and reported.</summary>
    public void Send(PartitionId partition, Message message)
    {
        if (!_queue.TryAdd(partition, message))
        {
            Counters.Dropped();
            _losses.Add(partition);
        }
    }

    /// <summary>Forwards a request to the peer.</summary>
    public Task<ForwardResult> ForwardAsync(ForwardRequest request, CancellationToken cancellation)
    {
        // Urgent requests share their connection with the pings. If a firewall has dropped it, the other one may still work.
        var isSeparate = request.IsUrgent && _urgent.IsOpen && !(IsPingOverdue && _forwarder.Pending == 0);
        return (isSeparate ? _urgent : _forwarder).SendAsync(request, cancellation);
    }

    /// <summary>Sends a snapshot on a separate connection.</summary>
    public async Task<SnapshotResult> SendSnapshotAsync(
        SnapshotOffer offer, ISnapshotSource source, CancellationToken cancellation)
    {
        using var ending = CancellationTokenSource.CreateLinkedTokenSource(cancellation, _stop.Token);
        return await new SnapshotSender(_options, Peer, Urls, Counters, _time).SendAsync(offer, source, ending.Token).ConfigureAwait(false);
    }

    /// <summary>Called when the peer has connected to this member, so that the link reconnects immediately.</summary>
    public void OnPeerConnected() => _reconnection.Wake();

    public LinkStatus GetStatus()
    {
        var state = _state;
        return new LinkStatus
        {
            Peer = Peer,
            Urls = Urls,
            ConnectedSince = state.ConnectedSince,
            DownTime = state.FailedAt is { } failed ? _time.GetElapsedTime(failed) : null,
            LastError = state.LastError,
            MessagesSent = Counters.MessagesSent,
            BytesSent = Counters.BytesSent,
            BatchesSent = Counters.BatchesSent,
            MessagesReceived = Counters.MessagesReceived,
            BytesReceived = Counters.BytesReceived,
            MessagesDropped = Counters.MessagesDropped,
            TrafficSent = Counters.BytesSent + Counters.OtherBytesSent,
            TrafficReceived = Counters.BytesReceived + Counters.OtherBytesReceived,
            SendFailures = Counters.SendFailures,
            ReceiveFailures = Counters.ReceiveFailures,
            Disconnections = Counters.Disconnections,
            QueuedBytes = _queue.Bytes,
            ForwardsPending = _forwarder.Pending + _urgent.Pending,
            RoundTrips = _roundTrips,
        };
    }

    /// <summary>Closes the connection. Unsent messages are lost and reported.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(false);
    }

    /// <summary>Returns a number that changes whenever data arrives from the peer, on any connection.</summary>
    private long CountReceived() => Counters.BytesReceived + Counters.OtherBytesReceived + _answers.PartialBytes + _countPartialBytes();

    private void OnRoundTrip(TimeSpan duration)
    {
        _roundTrips = _roundTrips.Add(duration);
        _roundTripMeasured(Peer, duration);
    }

    private async Task RunAsync()
    {
        var timeouts = 0;
        for (var attempt = 0; !_stop.IsCancellationRequested; attempt++)
        {
            _reconnection.Attempting();
            var url = Urls[attempt % Urls.Count];

            // A peer on a busy machine gets more time after each timeout. Otherwise it could stay unreachable while it works.
            var options = _options with { HandshakeTimeout = _options.HandshakeTimeout * (1 + timeouts) };
            var failure = await ConnectAndServeAsync(options, url).ConfigureAwait(false);
            timeouts = failure is TimeoutException ? Math.Min(timeouts + 1, TimeoutsMax) : 0;
            if (!_stop.IsCancellationRequested)
            {
                try
                {
                    Failed(url, failure);
                }
                catch (Exception)
                {
                    // An application's logger failed, or there is no memory. If this ended the loop, the peer would stay unreachable.
                }

                await _reconnection.WaitAsync(_stop.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }

        _sender.ReportUnconfirmed(_losses);
        _sender.DropQueued(_losses);
        _state = _state with { ConnectedSince = null };
    }

    private async Task<Exception> ConnectAndServeAsync(PeerTransportOptions options, Uri url)
    {
        try
        {
            using var session = await PeerSession.OpenAsync(options, Peer, url, _time, _stop.Token).ConfigureAwait(false);
            (_answers, _session) = (session.ForwardFrames, session);
            Connected(url);
            await session.RunAsync(_sender, _forwarder, _urgent, OnRoundTrip, CountReceived).ConfigureAwait(false);
            return new IOException("The peer ended the connection.");
        }
        catch (Exception failure)
        {
            // Any failure ends only this connection. Losses are reported, the reason is logged, and the loop continues.
            return failure;
        }
    }

    private void Connected(Uri url)
    {
        _connectedAt = _time.GetTimestamp();
        _state = new LinkState(_time.GetUtcNow(), _state.LastError);
        _outage.OnConnected(url);
    }

    private void Failed(Uri url, Exception failure)
    {
        var wasConnected = _state.ConnectedSince is not null;
        if (!wasConnected)
        {
            _sender.DropQueued(_losses);
        }

        _sender.ReportUnconfirmed(_losses);
        var reason = PeerFailure.Describe(failure);
        _state = new LinkState(null, reason, _state.FailedAt ?? _time.GetTimestamp());
        _outage.OnFailed(url, reason);
        if (Handshake.IsRemoval(failure))
        {
            _removed();
        }

        Counters.SendFailed();
        if (wasConnected)
        {
            Counters.Disconnected();

            // A connection that breaks immediately counts as a failed attempt.
            if (_time.GetElapsedTime(_connectedAt) >= _options.ReconnectDelayMax)
            {
                _reconnection.Succeeded();
            }
        }

        _refusals = PeerFailure.IsRefusal(failure) ? _refusals + 1 : 0;
        _receiver.Unreachable(Peer, isRefused: _refusals >= Urls.Count);
    }

    /// <summary>The state of the connection.</summary>
    private sealed record LinkState(DateTimeOffset? ConnectedSince, string? LastError, long? FailedAt = null);
}
