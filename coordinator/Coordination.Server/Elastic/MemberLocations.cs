using System.Collections.Concurrent;

namespace Coordination.Server.Elastic;

/// <summary>
/// The addresses at which members have recently said that they run, by their ids. A change of the recorded addresses needs a majority,
/// which members that have all moved can only form with these. Thread-safe.
/// </summary>
internal sealed class MemberLocations(TimeProvider time)
{
    /// <summary>The number of members that are remembered. Further ones are ignored.</summary>
    private const int MembersMax = 1000;

    /// <summary>A member repeats its address until that is recorded. Afterwards, the recorded one applies.</summary>
    private static readonly TimeSpan Lifetime = TimeSpan.FromSeconds(30);

    private readonly ConcurrentDictionary<ulong, (string Address, long Received)> _locations = new();

    /// <summary>Records the address of a member. Another member that was there has left it.</summary>
    public void Record(ulong member, string address)
    {
        foreach (var outdated in _locations.Where(other => other.Key != member && (Find(other.Key) ?? address) == address))
        {
            _locations.TryRemove(outdated);
        }

        if (_locations.Count < MembersMax)
        {
            _locations[member] = (address, time.GetTimestamp());
        }
    }

    /// <summary>Returns the peer URL of a member; null if it has not named one recently.</summary>
    public string? Find(ulong member) =>
        _locations.TryGetValue(member, out var location) && time.GetElapsedTime(location.Received) < Lifetime ? location.Address : null;
}
