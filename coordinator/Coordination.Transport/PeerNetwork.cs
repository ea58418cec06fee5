using System.Collections.Concurrent;
using System.Net.Sockets;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Hosting;
using Coordination.Transport.Links;
using Coordination.Transport.Snapshots;
using Grpc.Core;
using Grpc.Net.Client;
using Microsoft.AspNetCore.Connections;
using Microsoft.Extensions.Logging;

namespace Coordination.Transport;

/// <summary>
/// The links to all peers of a member. Peers can be added, changed and removed at run time. Incoming messages go to the <see
/// cref="IPeerReceiver"/>, through the service that <see cref="PeerTransportHosting"/> maps. Thread-safe.
/// </summary>
public sealed class PeerNetwork : IAsyncDisposable
{
    private readonly ConcurrentDictionary<MemberId, PeerLink> _links = [];
    private readonly SemaphoreSlim _changing = new(1, 1);
    private readonly CancellationTokenSource _stop = new();
    private readonly DirectConnections _connections;
    private readonly ILogger _logger;
    private readonly TimeProvider _time;

    /// <summary>Creates a network without peers.</summary>
    /// <param name="options">The identity of this member, and limits.</param>
    /// <param name="receiver">The receiver of messages and requests from peers.</param>
    /// <param name="loggers">The factory of the loggers.</param>
    /// <param name="time">The clock for pauses and timeouts.</param>
    /// <exception cref="ArgumentException">An option is invalid.</exception>
    public PeerNetwork(PeerTransportOptions options, IPeerReceiver receiver, ILoggerFactory loggers, TimeProvider time)
    {
        ArgumentNullException.ThrowIfNull(options);
        ArgumentNullException.ThrowIfNull(receiver);
        ArgumentNullException.ThrowIfNull(loggers);
        ArgumentNullException.ThrowIfNull(time);
        options.Validate();
        Options = options;
        Receiver = receiver;
        Stopping = _stop.Token;
        _logger = loggers.CreateLogger<PeerNetwork>();
        _connections = new DirectConnections(this, time, _logger);
        _time = time;
    }

    /// <summary>
    /// Gets or sets what receives the measured round-trip times to peers: one for each connection, and then one every few seconds. Called
    /// on threads of the pool.
    /// </summary>
    public Action<MemberId, TimeSpan>? RoundTripMeasured { get; set; }

    /// <summary>Gets or sets the function that returns whether a member was removed from the cluster. Its calls are rejected.</summary>
    public Func<MemberId, bool>? IsRemoved { get; set; }

    /// <summary>Gets or sets the callback for the answer of a peer that this member was removed from the cluster.</summary>
    public Action? RemovedFromCluster { get; set; }

    /// <summary>Gets or sets the callback for the address in each ping of a member, also of one that is not a peer yet.</summary>
    public Action<MemberId, PeerAddress>? AddressReceived { get; set; }

    internal PeerTransportOptions Options { get; }

    internal IPeerReceiver Receiver { get; }

    /// <summary>Gets the token that ends the peers' streams.</summary>
    internal CancellationToken Stopping { get; }

    /// <summary>Creates the metadata for a call to a member outside its link.</summary>
    public Metadata Greet(MemberId to) => Handshake.Greet(Options, to);

    /// <summary>Checks the metadata of a call outside the links, and returns the calling member.</summary>
    /// <exception cref="RpcException">
    /// The call is meant for another member or cluster, its protocol version is not supported, or the calling member was removed.
    /// </exception>
    public MemberId Check(Metadata metadata) => CheckPresent(Handshake.Check(Options, metadata));

    /// <summary>
    /// Takes over a new connection to the peer port if it is a direct connection of a member. Otherwise nothing is read from it.
    /// </summary>
    public bool TryAccept(ConnectionContext connection)
    {
        ArgumentNullException.ThrowIfNull(connection);
        return _connections.TryAccept(connection);
    }

    /// <summary>
    /// Takes over an accepted socket if it is a direct connection of a member. Returns false if its first bytes have not arrived
    /// yet; use <see cref="TryAccept(ConnectionContext)"/> then.
    /// </summary>
    public bool TryAccept(Socket socket)
    {
        ArgumentNullException.ThrowIfNull(socket);
        return _connections.TryAccept(socket);
    }

    /// <summary>Takes over a connection with a <see cref="MessageOffer"/>. Blocks until its greeting has arrived.</summary>
    /// <param name="connection">The connection.</param>
    /// <param name="secured">Its decrypted bytes. The stream owns the connection, and its reads block.</param>
    public void AcceptMessages(NetworkStream connection, Stream secured)
    {
        ArgumentNullException.ThrowIfNull(connection);
        ArgumentNullException.ThrowIfNull(secured);
        _connections.AcceptMessages(connection, secured);
    }

    /// <summary>Opens a channel for many concurrent calls, separate from the links. The caller disposes it.</summary>
    public GrpcChannel OpenChannel(Uri url) => PeerChannels.OpenShared(Options, url);

    /// <summary>
    /// Adds a peer, or changes its URLs, which are tried in turn. A change closes the connection; its unconfirmed messages are reported as
    /// lost.
    /// </summary>
    /// <exception cref="ArgumentException">The list of URLs is empty, or the peer is this member.</exception>
    /// <exception cref="ObjectDisposedException">The network was disposed.</exception>
    public async ValueTask SetAsync(MemberId peer, IReadOnlyList<Uri> urls)
    {
        ArgumentNullException.ThrowIfNull(urls);
        if (!peer.IsSome || peer == Options.Member || urls.Count == 0)
        {
            throw new ArgumentException($"Member {Options.Member} needs at least one URL, and another member than itself, as a peer.");
        }

        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            ObjectDisposedException.ThrowIf(Stopping.IsCancellationRequested, this);
            if (_links.TryGetValue(peer, out var link))
            {
                if (link.Urls.SequenceEqual(urls))
                {
                    return;
                }

                await link.DisposeAsync().ConfigureAwait(false);
            }

            _links[peer] = new PeerLink(
                peer, [.. urls], Options, Receiver, _logger, _time,
                (measured, duration) => RoundTripMeasured?.Invoke(measured, duration), () => RemovedFromCluster?.Invoke(),
                () => _connections.CountPartialBytes(peer));
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Removes a peer and closes its connection. Does nothing if the peer is unknown.</summary>
    public async ValueTask RemoveAsync(MemberId peer)
    {
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            if (_links.TryRemove(peer, out var link))
            {
                await link.DisposeAsync().ConfigureAwait(false);

                // The followers of a sleeping group have no other way to notice that their leader is gone.
                Receiver.Unreachable(peer, isRefused: false);
            }
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>
    /// Queues a message to a peer. Never blocks or throws. A message that cannot be sent is lost, and reported by <see
    /// cref="IPeerReceiver.Lost"/> unless the peer is unknown.
    /// </summary>
    public void Send(MemberId peer, PartitionId partition, Message message)
    {
        if (_links.TryGetValue(peer, out var link))
        {
            link.Send(partition, message);
        }
    }

    /// <summary>
    /// Forwards a request to a peer and waits for the response, without a timeout. The request is never retried; the outcome tells whether
    /// the peer may have received it.
    /// </summary>
    /// <param name="peer">The receiving member.</param>
    /// <param name="request">The request; its payload must not change until this completes.</param>
    /// <param name="cancellation">Cancels the wait. The request may still be executed.</param>
    /// <exception cref="OperationCanceledException">The wait was cancelled.</exception>
    public Task<ForwardResult> ForwardAsync(MemberId peer, ForwardRequest request, CancellationToken cancellation) =>
        _links.TryGetValue(peer, out var link)
            ? link.ForwardAsync(request, cancellation)
            : Task.FromResult(ForwardResult.NotSent);

    /// <summary>
    /// Sends a snapshot to a peer on a separate connection. A broken transfer is resumed while it makes progress. Exceptions of
    /// <paramref name="source"/> are passed on.
    /// </summary>
    /// <exception cref="OperationCanceledException">The call was cancelled, or the peer was removed.</exception>
    public Task<SnapshotResult> SendSnapshotAsync(
        MemberId peer, SnapshotOffer offer, ISnapshotSource source, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(offer);
        ArgumentNullException.ThrowIfNull(source);
        return _links.TryGetValue(peer, out var link)
            ? link.SendSnapshotAsync(offer, source, cancellation)
            : Task.FromResult(new SnapshotResult(SnapshotOutcome.Failed, $"Member {peer} is not a peer."));
    }

    /// <summary>Returns whether the link to a peer has a connection.</summary>
    public bool IsConnected(MemberId peer) => _links.TryGetValue(peer, out var link) && link.IsConnected;

    /// <summary>Returns when the connection to a peer was opened; null without one.</summary>
    public DateTimeOffset? FindConnectionStart(MemberId peer) => _links.TryGetValue(peer, out var link) ? link.ConnectedSince : null;

    /// <summary>
    /// Returns whether messages of a peer are arriving slowly, so that its later ones have to wait. One thread calls it, several times a
    /// second.
    /// </summary>
    public bool PollCongestion(MemberId peer) => _connections.PollCongestion(peer);

    /// <summary>
    /// Returns whether a peer's messages or requests are arriving slowly, or keep getting lost. One thread calls it, several times a
    /// second.
    /// </summary>
    public bool PollSlowInput(MemberId peer) => _connections.PollSlowInput(peer);

    /// <summary>Returns whether a peer has not responded for a second. The link stays connected while other data arrive from it.</summary>
    public bool IsPingOverdue(MemberId peer) => _links.TryGetValue(peer, out var link) && link.IsPingOverdue;

    /// <summary>Returns a number that grows while an answer of a peer is arriving; 0 if no answer has arrived in part.</summary>
    public long GetAnswerProgress(MemberId peer) =>
        _links.TryGetValue(peer, out var link) && link.Answers is { IsInFrame: true } answers ? answers.PartialBytes : 0;

    /// <summary>
    /// Continues to receive messages on new threads where <see cref="IPeerReceiver"/> has blocked a thread since the previous call. The
    /// rest of such a batch is delivered late. One thread calls it, while the disk does not respond.
    /// </summary>
    public void ReplaceBlockedThreads() => _connections.ReplaceBlockedThreads();

    /// <summary>Gets the status of all peers, ordered by id.</summary>
    public IReadOnlyList<LinkStatus> GetStatus() =>
        [.. _links.Values.OrderBy(static link => link.Peer.Value).Select(static link => link.GetStatus())];

    /// <summary>Closes all connections in both directions.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync().ConfigureAwait(false);
        await _changing.WaitAsync().ConfigureAwait(false);
        try
        {
            await Task.WhenAll(_links.Values.Select(static link => link.DisposeAsync().AsTask())).ConfigureAwait(false);
            _links.Clear();
        }
        finally
        {
            _changing.Release();
        }
    }

    /// <summary>Checks the greeting of a connection, like <see cref="Check(Metadata)"/>.</summary>
    internal MemberId Check(DirectGreeting greeting) =>
        CheckPresent(Handshake.Check(Options, greeting.Cluster, greeting.From, greeting.To));

    /// <summary>Reports the address of a peer, and checks its direct connections that are open here.</summary>
    internal Task<PingResponse> AnswerPingAsync(MemberId sender, PingRequest ping)
    {
        if (ping.Urls.Count > 0)
        {
            AddressReceived?.Invoke(sender, new PeerAddress(ping.Urls, ping.UrlsVersion));
        }

        return _connections.CheckAsync(sender, ping);
    }

    internal CancellationToken FindStopping(MemberId peer) =>
        _links.TryGetValue(peer, out var link) ? link.Stopping : CancellationToken.None;

    internal PeerCounters? FindCounters(MemberId peer) => _links.TryGetValue(peer, out var link) ? link.Counters : null;

    internal void OnPeerConnected(MemberId peer)
    {
        if (_links.TryGetValue(peer, out var link))
        {
            link.OnPeerConnected();
        }
    }

    private MemberId CheckPresent(MemberId sender) =>
        IsRemoved?.Invoke(sender) == true ? throw Handshake.RefuseRemoved(sender) : sender;
}
