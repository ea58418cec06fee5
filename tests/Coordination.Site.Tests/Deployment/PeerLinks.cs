using Coordination.Processes.Links;

namespace Coordination.Site.Tests.Deployment;

/// <summary>Relays the traffic between the members, so that steps can cut or throttle single links.</summary>
internal sealed class PeerLinks : IAsyncDisposable
{
    private readonly List<Machine> _machines;
    private readonly PeerRelay[] _relays;

    /// <summary>Makes the machines advertise the relays. Call it before the cluster is configured.</summary>
    public PeerLinks(List<Machine> machines)
    {
        _machines = machines;
        Table = new LinkTable(machines.Count);
        _relays = [.. machines.Select(Open)];
    }

    public LinkTable Table { get; }

    public void Cut(Machine one, Machine other) => Table.Separate(_machines.IndexOf(one), _machines.IndexOf(other));

    public async ValueTask DisposeAsync() => await Task.WhenAll(_relays.Select(static relay => relay.DisposeAsync().AsTask()));

    private PeerRelay Open(Machine machine, int number)
    {
        var port = ReservedPorts.Next();
        machine.AdvertisedPeerPort = port;
        return PeerRelay.Open(number, port, machine.Ports.Peer, Table, from => FindDialer(from, port));
    }

    private int? FindDialer(int from, int dialed)
    {
        int?[] processes = [.. _machines.Select(static machine => machine.Process.FindId())];
        return ConnectionOwner.Find(from, dialed, processes.OfType<int>()) is { } dialer ? Array.IndexOf(processes, dialer) : null;
    }
}
