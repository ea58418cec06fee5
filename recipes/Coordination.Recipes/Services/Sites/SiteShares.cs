namespace Coordination.Recipes;

/// <summary>
/// Divides the traffic of one service between sites, for the proxy, DNS, Consul's API and .NET (docs/operations/far-sites.md). Site 0 is
/// the local one. Each site takes as much as its capacity allows, and passes the rest to the next one. The local share falls immediately
/// and rises gradually. Immutable; the shares depend only on the levels and the time, so readers need no timer.
/// </summary>
internal sealed class SiteShares
{
    private readonly double[] _capacities;
    private readonly double _remoteCapacity;
    private readonly double _target;
    private readonly double _start;
    private readonly long _createdAt;
    private readonly TimeSpan _returnTime;
    private readonly TimeProvider _time;

    /// <param name="levels">The sites in the order of failover, beginning with the local one.</param>
    /// <param name="before">The shares before the levels changed; null for the first ones.</param>
    /// <param name="returnTime">The time in which the local share can rise from 0 to 1.</param>
    /// <param name="time">The clock.</param>
    public SiteShares(IReadOnlyList<Level> levels, SiteShares? before, TimeSpan returnTime, TimeProvider time)
    {
        (_returnTime, _time, _createdAt) = (returnTime, time, time.GetTimestamp());
        Order = [.. Enumerable.Range(0, levels.Count).OrderBy(site => (levels[site].Capacity == 0, levels[site].Status))];
        var best = levels[Order[0]].Status;
        _capacities = [.. levels.Select(level => level.Status == best ? level.Capacity : 0)];
        _remoteCapacity = _capacities.Skip(1).Sum();

        // If all sites together are short of capacity, they are overloaded equally.
        _target = _remoteCapacity == 0 ? 1 : _capacities[0] / Math.Min(1, _capacities[0] + _remoteCapacity);

        // The gradual return must not leave more traffic with the other sites than they can take.
        _start = Math.Max(before?.LocalShare ?? _target, 1 - _remoteCapacity);
    }

    /// <summary>Gets all sites in the order in which they are tried if the chosen one has no instance for a request.</summary>
    public int[] Order { get; }

    /// <summary>Gets the current share of the local site, from 0 to 1.</summary>
    public double LocalShare => _start >= _target || _returnTime <= TimeSpan.Zero
        ? _target
        : Math.Min(_target, _start + (_time.GetElapsedTime(_createdAt) / _returnTime));

    /// <summary>Gets a value that indicates whether the local share is still rising.</summary>
    public bool IsReturning => LocalShare < _target;

    /// <summary>Returns the current share of a site, from 0 to 1.</summary>
    public double ShareOf(int site) => ShareOf(site, LocalShare);

    /// <summary>Returns the site for a request.</summary>
    /// <param name="draw">A random number or a hash, from 0 to below 1.</param>
    public int Choose(double draw)
    {
        var (local, chosen) = (LocalShare, 0);
        for (var site = 0; site < _capacities.Length && draw >= 0; site++)
        {
            if (ShareOf(site, local) is > 0 and var share)
            {
                (chosen, draw) = (site, draw - share);
            }
        }

        return chosen;
    }

    private double ShareOf(int site, double local)
    {
        if (site == 0)
        {
            return local;
        }

        var rest = 1 - local;
        if (rest > _remoteCapacity)
        {
            return rest * _capacities[site] / _remoteCapacity;
        }

        for (var earlier = 1; earlier < site; earlier++)
        {
            rest -= _capacities[earlier];
        }

        return Math.Clamp(rest, 0, _capacities[site]);
    }
}
