using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Destinations to choose from, with their weights. Destinations with weight 0 are left out unless there are no others. Immutable.
/// </summary>
internal sealed class Candidates
{
    private readonly WeightedDraw _weights;
    private readonly InstanceState[] _states;
    private readonly ulong[] _hashes;
    private readonly ConnectionCount?[] _connections;

    /// <param name="members">The destinations and their weights.</param>
    /// <param name="connections">Counts the TCP connections to them; null to ignore connections.</param>
    public Candidates(IEnumerable<(DestinationState Destination, double Weight)> members, ConnectionCounts? connections = null)
    {
        var all = members.ToArray();
        var weighty = Array.FindAll(all, member => member.Weight > 0);
        var used = weighty.Length > 0 ? weighty : Array.ConvertAll(all, member => (member.Destination, Weight: 1.0));
        Destinations = Array.ConvertAll(used, member => member.Destination);
        _weights = new WeightedDraw(Array.ConvertAll(used, member => member.Weight));
        _states = Array.ConvertAll(Destinations, TrafficStates.Of);
        _hashes = Array.ConvertAll(Destinations, destination => StableHash.Of(destination.DestinationId));
        _connections = Array.ConvertAll(Destinations, destination => connections?.Of(destination));
    }

    public DestinationState[] Destinations { get; }

    public int Count => Destinations.Length;

    public double Total => _weights.Total;

    /// <summary>Gets a value that indicates whether all weights are the same.</summary>
    public bool IsUniform => _weights.IsUniform;

    /// <summary>Returns the index of the destination at a position of the total weight.</summary>
    /// <param name="point">The position, from 0 to below 1.</param>
    public int At(double point) => _weights.At(point);

    /// <summary>Chooses by latency, pending requests and failures.</summary>
    public DestinationState ChooseAdaptively(ServiceTraffic service, Random random, TimeSpan now) =>
        Destinations[AdaptiveChoice.Choose(_states, _weights, service, random, now)];

    /// <summary>Returns the load of a destination relative to its weight, including the next request or connection.</summary>
    public double LoadOf(int place) =>
        (Destinations[place].ConcurrentRequestCount + (_connections[place]?.Value ?? 0) + 1) / _weights[place];

    /// <summary>
    /// Returns the index of a key's destination, by weighted rendezvous hashing (Thaler and Ravishankar, 1998). When a destination is added
    /// or removed, only its own keys move.
    /// </summary>
    public int OwnerOf(ulong key)
    {
        var owner = 0;
        var best = double.NegativeInfinity;
        for (var i = 0; i < Count; i++)
        {
            var score = StableHash.Score(key, _hashes[i], _weights[i]);
            if (score > best)
            {
                (owner, best) = (i, score);
            }
        }

        return owner;
    }
}
