using Coordination.Api.Watching;
using Coordination.Partitioning.Members;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Server.Hosting;
using Coordination.Transport;

namespace Coordination.Server.Cluster;

/// <summary>
/// The connections to other members: the peer ports, which open before the store, and the links to other members' ports. Disposed after the
/// store.
/// </summary>
internal sealed class ClusterNetwork : IAsyncDisposable
{
    private readonly WitnessAdmission _witnesses;
    private readonly SkippedEntryAnswers _skipped;

    private ClusterNetwork(
        ReplicaNetwork replicas, PeerWatches watches, WitnessAdmission witnesses, SkippedEntryAnswers skipped, PeerPort? port)
    {
        _witnesses = witnesses;
        _skipped = skipped;
        Replicas = replicas;
        Watches = watches;
        Port = port;
    }

    /// <summary>Gets the connection between the network and the store's replicas.</summary>
    public ReplicaNetwork Replicas { get; }

    /// <summary>Gets the watches between members.</summary>
    public PeerWatches Watches { get; }

    /// <summary>Gets the peer ports; null if there are none.</summary>
    public PeerPort? Port { get; }

    /// <summary>Passes incoming messages and watches to the store from now on.</summary>
    public void Attach(PartitionHost store)
    {
        Replicas.Attach(store);
        Watches.Attach(store);
        _witnesses.Attach(store.Default);
        _skipped.Attach(store);
    }

    /// <summary>Opens the peer ports, if any, and starts to connect to the other members.</summary>
    /// <exception cref="NodeStartException">A port cannot be opened, or the data directory cannot be read.</exception>
    public static async Task<ClusterNetwork> StartAsync(LocalMember local)
    {
        var identity = local.Identity;
        var members = local.Members;
        var tls = local.Tls.Outgoing;
        var time = local.Time;
        var self = new PeerTransportOptions
        {
            Cluster = new ClusterId(identity.PeerClusterId),
            FormerClusters = [.. (identity.Incarnation?.Removed ?? []).Select(static id => new ClusterId(id))],
            MismatchReason = local.Incarnation.MismatchReason,
            Member = new MemberId(identity.MemberId),
            GetAddress = members.GetOwnAddress,
            AcceptsDirectConnections = true,
            Security = tls is null ? null : tls.SecureAsync,
        };
        var participants = new ParticipantFiles(local.Directory, members, local.Loggers.CreateLogger<ParticipantFiles>()).Open();
        var replicas = new ReplicaNetwork(self, local.Loggers, time) { Participants = participants };
        var watches = new PeerWatches(replicas.Network, members, time);
        var witnesses = new WitnessAdmission(members, time);
        var skipped = new SkippedEntryAnswers(members, local.Directory.Path);
        local.Ports.Network = replicas.Network;
        PeerPort? port = null;
        if (local.TakesOver)
        {
            // All other members are about to be removed, so none of them may connect.
            replicas.Network.IsRemoved = static _ => true;
        }

        try
        {
            port = local.Ports.Peer.Count == 0 ? null : await PeerPort.OpenAsync(
                local.Ports.Peer, replicas.Network,
                open => PeerApplication.Build(
                    open, watches, members, replicas.Participants, witnesses, skipped, local.Incarnation, local.Options, time,
                    local.Loggers),
                local.Meters, local.Loggers);
            var connects = !local.TakesOver && !local.Incarnation.IsUndecided;
            foreach (var member in identity.Members.Where(member => connects && member.Id != identity.MemberId))
            {
                await replicas.Network.SetAsync(new MemberId(member.Id), [.. member.PeerUrls.Select(static url => new Uri(url))]);
            }

            return new ClusterNetwork(replicas, watches, witnesses, skipped, port);
        }
        catch
        {
            // Releases what was opened; the caller handles the exception.
            await CloseAsync(replicas, watches, port);
            throw;
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => CloseAsync(Replicas, Watches, Port);

    /// <summary>Closes the network first, which ends the streams of other members. The port waits for these streams.</summary>
    private static async ValueTask CloseAsync(ReplicaNetwork replicas, PeerWatches watches, PeerPort? port)
    {
        await ClosingSteps.RunAsync(
            () =>
            {
                watches.Dispose();
                return ValueTask.CompletedTask;
            },
            replicas.DisposeAsync, () => port?.DisposeAsync() ?? ValueTask.CompletedTask);
    }
}
