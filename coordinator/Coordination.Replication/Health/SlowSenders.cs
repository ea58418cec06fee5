namespace Coordination.Replication.Health;

/// <summary>
/// Finds the members whose messages or requests have been arriving slowly, so that their clients wait for this member's links. Only the
/// thread of the ticks uses it.
/// </summary>
internal sealed class SlowSenders(int periodTicks)
{
    /// <summary>The time after which slow data are no single burst.</summary>
    private const int LastingPeriods = 2;

    /// <summary>For each member, the ticks with slow data less those without.</summary>
    private readonly Dictionary<ulong, int> _slowTicks = [];

    /// <summary>Gets a value that indicates whether data have begun to arrive slowly.</summary>
    public bool IsAny => _slowTicks.Values.Any(ticks => 2 * ticks >= periodTicks);

    /// <summary>Called at each tick for each other member.</summary>
    public void OnTick(ulong member, bool isSlow)
    {
        var ticks = Math.Min(_slowTicks.GetValueOrDefault(member) + (isSlow ? 1 : -1), (LastingPeriods + 1) * periodTicks);
        if (ticks > 0)
        {
            _slowTicks[member] = ticks;
        }
        else
        {
            _slowTicks.Remove(member);
        }
    }

    /// <summary>Forgets the members that have left the cluster.</summary>
    public void Retain(ulong[] members) => _slowTicks.Keys.Except(members).ToList().ForEach(member => _slowTicks.Remove(member));

    /// <summary>Returns the members whose data have been slow for a while.</summary>
    public ulong[] FindLasting() => [.. _slowTicks.Where(one => one.Value >= LastingPeriods * periodTicks).Select(static one => one.Key)];
}
