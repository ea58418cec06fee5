using System.Buffers.Binary;
using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Replication.Health;
using Coordination.Replication.Hosting;
using Coordination.Replication.Leases;
using Coordination.Replication.Reads;
using Coordination.Replication.Snapshots;
using Coordination.Replication.Space;
using Coordination.Transport;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Snapshots;
using Microsoft.Extensions.Logging;

namespace Coordination.Replication.Network;

/// <summary>
/// Connects the replicas of a host to the peer network, in both directions. Thread-safe.
/// </summary>
public sealed class ReplicaNetwork : IReplicaNetwork, IPeerReceiver, IAsyncDisposable
{
    /// <summary>The delay after a refused snapshot, since the reason does not pass immediately.</summary>
    private static readonly TimeSpan RefusedSnapshotDelay = TimeSpan.FromSeconds(1);

    private readonly PeerNetwork _network;
    private readonly IncomingSnapshots _incoming;
    private readonly TimeProvider _time;
    private volatile PartitionHost? _host;
    private volatile IPartitionCalls? _calls;

    /// <summary>Creates the network of a member, without peers and replicas.</summary>
    /// <param name="options">The identity of this member.</param>
    /// <param name="loggers">The factory of the loggers.</param>
    /// <param name="time">The clock of the network.</param>
    public ReplicaNetwork(PeerTransportOptions options, ILoggerFactory loggers, TimeProvider time)
    {
        _time = time;
        _network = new PeerNetwork(options, this, loggers, time);
        _incoming = new IncomingSnapshots(loggers.CreateLogger("Coordination.Replication"));
    }

    /// <summary>Gets the network. Serve it on the peer port, and add the peers to it.</summary>
    public PeerNetwork Network => _network;

    /// <summary>Gets the members whose votes or acknowledgements have arrived here. By default, they are only in memory.</summary>
    public Participants Participants { get; init; } = new([], static _ => true);

    /// <summary>
    /// Delivers incoming messages to this host's replicas from now on. Earlier messages are dropped, which Raft tolerates.
    /// </summary>
    public void Attach(PartitionHost host) => _host = host;

    /// <summary>Executes calls of other members from now on. Earlier calls are rejected.</summary>
    public void Answer(IPartitionCalls calls) => _calls = calls;

    /// <summary>Sends a request to another member that has a replica of the partition (<see cref="IPartitionCalls"/>).</summary>
    /// <exception cref="OperationCanceledException">The call was cancelled. Its outcome is unknown.</exception>
    public async Task<PartitionCallResult> CallAsync(
        ulong member, uint partition, ReadOnlyMemory<byte> request, CancellationToken cancellationToken)
    {
        var forward = new ForwardRequest(new PartitionId(partition), ForwardCodec.Call, request);
        var result = await _network.ForwardAsync(new MemberId(member), forward, cancellationToken).ConfigureAwait(false);
        return result switch
        {
            { Outcome: ForwardOutcome.Answered, Answer.Failure: 0 } =>
                new PartitionCallResult(PartitionCallEnd.Answered, result.Answer.Payload),
            { Outcome: ForwardOutcome.Unknown } => new PartitionCallResult(PartitionCallEnd.Unknown, default),
            _ => new PartitionCallResult(PartitionCallEnd.NotTaken, default),
        };
    }

    /// <inheritdoc/>
    public void Send(PartitionId partition, Message message)
    {
        ArgumentNullException.ThrowIfNull(message);
        _network.Send(new MemberId(message.To.Value), partition, message);
    }

    /// <inheritdoc/>
    public async Task<ForwardPosition> ForwardAsync(
        ReplicaId leader, PartitionId partition, IReadOnlyList<ReadOnlyMemory<byte>> commands)
    {
        ArgumentNullException.ThrowIfNull(commands);
        var request = new ForwardRequest(partition, ForwardCodec.Commands, ForwardCodec.Encode(commands))
        {
            AllowSynchronousContinuations = true,
        };
        var result = await _network.ForwardAsync(new MemberId(leader.Value), request, CancellationToken.None).ConfigureAwait(false);
        return ForwardCodec.DecodeAnswer(result, commands.Count);
    }

    /// <inheritdoc/>
    public async Task<LeaseAnswer> AskAsync(ReplicaId leader, PartitionId partition, LeaseQuestion question) =>
        LeaseCodec.Decode(await SendUrgentAsync(leader, partition, (byte)question.Kind, LeaseCodec.Encode(question)).ConfigureAwait(false));

    /// <inheritdoc/>
    public async Task<long[]> RenewAsync(ReplicaId leader, PartitionId partition, long[] leases, bool canWait)
    {
        ArgumentNullException.ThrowIfNull(leases);
        var sent = SendUrgentAsync(leader, partition, ForwardCodec.Renewals, LeaseCodec.EncodeRenewals(leases, canWait));
        return LeaseCodec.DecodeResults(await sent.ConfigureAwait(false), leases.Length);
    }

    /// <inheritdoc/>
    public void ReportDisk(ReplicaId member, DiskState state) =>
        _ = SendUrgentAsync(member, new PartitionId(0), ForwardCodec.Disk, new[] { (byte)state });

    /// <inheritdoc/>
    public void ReportShortage(ReplicaId member, DiskShortage shortage)
    {
        ArgumentNullException.ThrowIfNull(shortage);
        _ = SendUrgentAsync(member, new PartitionId(shortage.Partition), ForwardCodec.DiskShortage, shortage.Encode());
    }

    /// <inheritdoc/>
    public void ReportDeletionRoom(ReplicaId member, long bytes) => ReportBytes(member, ForwardCodec.DeletionRoom, bytes);

    /// <inheritdoc/>
    public void ReportUsableSpace(ReplicaId member, long bytes) => ReportBytes(member, ForwardCodec.UsableSpace, bytes);

    /// <inheritdoc/>
    public void ReportHealth(ReplicaId member, HealthReport report)
    {
        ArgumentNullException.ThrowIfNull(report);
        _ = SendUrgentAsync(member, new PartitionId(0), ForwardCodec.HealthReport, report.Encode());
    }

    /// <inheritdoc/>
    public bool IsConnected(ReplicaId member) => _network.IsConnected(new MemberId(member.Value));

    /// <inheritdoc/>
    public DateTimeOffset? FindConnectionStart(ReplicaId member) => _network.FindConnectionStart(new MemberId(member.Value));

    /// <inheritdoc/>
    public bool PollCongestion(ReplicaId member) => _network.PollCongestion(new MemberId(member.Value));

    /// <inheritdoc/>
    public bool PollSlowInput(ReplicaId member) => _network.PollSlowInput(new MemberId(member.Value));

    /// <inheritdoc/>
    public bool IsPingOverdue(ReplicaId member) => _network.IsPingOverdue(new MemberId(member.Value));

    /// <inheritdoc/>
    public void ReplaceBlockedThreads() => _network.ReplaceBlockedThreads();

    /// <inheritdoc cref="PeerNetwork.GetAnswerProgress"/>
    public long GetAnswerProgress(ulong member) => _network.GetAnswerProgress(new MemberId(member));

    /// <inheritdoc/>
    public async Task<bool> SendSnapshotAsync(
        PartitionId partition, InstallSnapshot message, string directory, CancellationToken cancellation)
    {
        ArgumentNullException.ThrowIfNull(message);
        try
        {
            using var source = SnapshotSource.Open(directory);
            var offer = new SnapshotOffer(partition, message, source.TotalBytes, Guid.NewGuid().ToByteArray());
            var result = await _network.SendSnapshotAsync(new MemberId(message.To.Value), offer, source, cancellation)
                .ConfigureAwait(false);
            if (result.Outcome == SnapshotOutcome.Refused)
            {
                await Task.Delay(RefusedSnapshotDelay, _time, cancellation).ConfigureAwait(false);
            }

            return result.Outcome == SnapshotOutcome.Delivered;
        }
        catch (Exception failure) when (failure is IOException or OperationCanceledException)
        {
            // The leader will retry, and create another copy if necessary.
            return false;
        }
    }

    /// <inheritdoc/>
    public void BeginBatch() => ThreadPoolScheduler.BeginInput();

    /// <inheritdoc/>
    public void EndBatch() => ThreadPoolScheduler.EndInput();

    /// <inheritdoc/>
    public void Receive(MemberId sender, PartitionId partition, Message message)
    {
        ArgumentNullException.ThrowIfNull(message);

        // A stalled disk cannot store a new participant. Its heartbeats stay unanswered then, and only show who leads.
        var isUnstorable = !Participants.Contains(message.From.Value) && _host?.Find(partition)?.Loop.Filter.IsStalled == true;
        if (isUnstorable ? message is HeartbeatRequest : Participants.TryObserve(message))
        {
            _host?.Receive(partition, message);
        }
    }

    /// <inheritdoc/>
    public void Lost(PartitionId partition, MemberId peer) => _host?.Lost(partition, new ReplicaId(peer.Value));

    /// <inheritdoc/>
    public void Unreachable(MemberId peer, bool isRefused) => _host?.Unreachable(new ReplicaId(peer.Value), isRefused);

    /// <inheritdoc/>
    public async ValueTask<ForwardAnswer> AnswerAsync(MemberId sender, ForwardRequest request, CancellationToken cancellation)
    {
        if (LeaseCodec.Find(request) is { } question)
        {
            return new ForwardAnswer(0, LeaseCodec.Encode(_host is { } asked
                ? await asked.AnswerAsync(request.Partition, question).ConfigureAwait(false)
                : default(LeaseAnswer) with { End = ReadEnd.TimedOut }));
        }

        if (LeaseCodec.FindRenewals(request) is var (leases, canWait))
        {
            return new ForwardAnswer(0, LeaseCodec.EncodeNumbers(
                _host is { } renewing ? await renewing.RenewAsync(request.Partition, leases, canWait).ConfigureAwait(false) : []));
        }

        if (request.Kind == ForwardCodec.Call)
        {
            if (_calls is not { } calls)
            {
                return new ForwardAnswer(ForwardCodec.NotReady, default);
            }

            var answer = await calls.AnswerAsync(request.Partition.Value, request.Payload, cancellation).ConfigureAwait(false);
            return new ForwardAnswer(0, answer);
        }

        if (request is { Kind: ForwardCodec.Disk, Payload.Length: 1 })
        {
            _host?.Disks.Receive(sender.Value, (DiskState)request.Payload.Span[0]);
            return new ForwardAnswer(0, default);
        }

        if (request is { Kind: ForwardCodec.DeletionRoom, Payload.Length: >= sizeof(long) })
        {
            _host?.Disks.ReceiveDeletionRoom(sender.Value, BinaryPrimitives.ReadInt64LittleEndian(request.Payload.Span));
            return new ForwardAnswer(0, default);
        }

        if (request is { Kind: ForwardCodec.UsableSpace, Payload.Length: >= sizeof(long) })
        {
            _host?.Disks.ReceiveUsable(sender.Value, BinaryPrimitives.ReadInt64LittleEndian(request.Payload.Span));
            return new ForwardAnswer(0, default);
        }

        if (request.Kind == ForwardCodec.DiskShortage && DiskShortage.Decode(request.Partition.Value, request.Payload.Span) is { } shortage)
        {
            _host?.Disks.ReceiveShortage(sender.Value, shortage);
            return new ForwardAnswer(0, default);
        }

        if (request.Kind == ForwardCodec.HealthReport && HealthReport.Decode(request.Payload.Span) is { } report)
        {
            _host?.Health.Receive(sender.Value, report);
            return new ForwardAnswer(0, default);
        }

        if (request.Kind != ForwardCodec.Commands || ForwardCodec.DecodeCommands(request.Payload) is not { } commands)
        {
            return new ForwardAnswer(ForwardCodec.NotUnderstood, default);
        }

        var position = _host is { } host
            ? await host.AcceptAsync(request.Partition, commands).ConfigureAwait(false)
            : default;
        return new ForwardAnswer(0, ForwardCodec.Encode(position));
    }

    /// <inheritdoc/>
    public ValueTask<IIncomingSnapshot?> OpenSnapshotAsync(MemberId sender, SnapshotOffer offer, CancellationToken cancellation) =>
        ValueTask.FromResult<IIncomingSnapshot?>(_host is { } host ? _incoming.Open(host, offer) : null);

    /// <summary>Disposes the network.</summary>
    public async ValueTask DisposeAsync()
    {
        await _network.DisposeAsync().ConfigureAwait(false);
        _incoming.Dispose();
    }

    private void ReportBytes(ReplicaId member, byte kind, long bytes)
    {
        var payload = new byte[sizeof(long)];
        BinaryPrimitives.WriteInt64LittleEndian(payload, bytes);
        _ = SendUrgentAsync(member, new PartitionId(0), kind, payload);
    }

    /// <summary>Renewals and reports must not wait behind writes, least of all on a slow link.</summary>
    private Task<ForwardResult> SendUrgentAsync(ReplicaId member, PartitionId partition, byte kind, ReadOnlyMemory<byte> payload) =>
        _network.ForwardAsync(
            new MemberId(member.Value), new ForwardRequest(partition, kind, payload) { IsUrgent = true }, CancellationToken.None);
}
