using System.Collections.Concurrent;
using Coordination.Partitioning.Members;
using Coordination.Recipes;
using Coordination.Replication;
using Coordination.Transport;

namespace Coordination.Server.Cluster;

/// <summary>
/// The addresses of members that were added or moved while this member was behind. It needs them to respond to such a leader or candidate,
/// because it could otherwise never receive the change. An address applies until this member's own list is as new. Thread-safe.
/// </summary>
internal sealed class NewerAddresses(PartitionReplica home, ClusterMembers members)
{
    /// <summary>The number of members that are remembered. Further ones are ignored.</summary>
    private const int MembersMax = 1000;

    private readonly ConcurrentDictionary<ulong, PeerAddress> _addresses = new();
    private readonly ConcurrentDictionary<ulong, bool> _wasLeaderless = new();

    public ChangeSignal Changed { get; } = new();

    /// <summary>Called with the address in each ping of a member.</summary>
    public void Receive(MemberId sender, PeerAddress address)
    {
        var (id, version) = (sender.Value, home.View.Metadata.Version);
        var used = _addresses.GetValueOrDefault(id)?.Urls ?? members.Find(id)?.PeerUrls ?? [];
        if (address.Version > version && !used.SequenceEqual(address.Urls) && _addresses.Count < MembersMax
            && address.Urls.All(static url => Uri.TryCreate(url, UriKind.Absolute, out _)) && IsNeeded(id, version))
        {
            _addresses[id] = address;
            Changed.Raise();
        }
    }

    /// <summary>Returns the peer URLs by member that are newer than a version of the metadata, and forgets the others.</summary>
    public Dictionary<ulong, IReadOnlyList<string>> KeepAfter(long version)
    {
        foreach (var outdated in _addresses.Where(known => known.Value.Version <= version))
        {
            _addresses.TryRemove(outdated);
        }

        return _addresses.ToDictionary(static known => known.Key, static known => known.Value.Urls);
    }

    /// <summary>
    /// Returns whether the sender leads, or two of its pings in a row have found no leader. A cluster that is created again with the same
    /// flags has the same id. A member that remains from the previous one must get no vote in its first or in an ordinary election.
    /// </summary>
    private bool IsNeeded(ulong sender, long version)
    {
        var leader = home.GetStatus().Leader;
        var wasLeaderless = _wasLeaderless.TryRemove(sender, out _);
        if (leader == 0 && version > 0 && _wasLeaderless.Count < MembersMax)
        {
            _wasLeaderless[sender] = true;
        }

        return leader == sender || (leader == 0 && wasLeaderless);
    }
}
