using System.Text.Json.Nodes;
using Coordination.Formats;

namespace Coordination.Proxy.Tests.Readers;

/// <summary>A service that changes at random, and the traffic that each instance should get. It shares no rule with the product.</summary>
internal sealed class TrafficModel(Random random)
{
    public const int Count = 4;

    private static readonly string[] Versions = ["1", "1", "2", "3"];
    private static readonly RolloutSettings Settings = new([25, 50], 86_400, 100_000_000, 100, 1_000_000);

    private readonly int[] _weights = [100, 100, 100, 100];
    private readonly bool[] _isCritical = new bool[Count];
    private readonly long?[] _tokens = [1, null, null, null];
    private (string Version, int Weight)[]? _split;

    public Rollout? Rollout { get; private set; }

    /// <summary>Gets a value that indicates whether the service's role, which forward authentication uses, is the leader.</summary>
    public bool PrefersLeader { get; private set; }

    public JsonArray? Split => _split is null
        ? null
        : new([.. _split.Select(static share => new JsonObject { ["version"] = share.Version, ["weight"] = share.Weight })]);

    /// <summary>Makes one change, and returns its name.</summary>
    public string Change(int kind)
    {
        var place = random.Next(Count);
        switch (kind)
        {
            case 0:
                _weights[place] = (_weights[place] + (100 * random.Next(1, 3))) % 300;
                return "weight";
            case 1:
                // HttpClient keeps the last instances for a while, so one stays healthy.
                _isCritical[place] = !_isCritical[place] && _isCritical.Count(static isCritical => isCritical) < Count - 1;
                return "health";
            case 2:
                (_tokens[place], PrefersLeader) = (_tokens.Max() + 1, random.Next(3) == 0);
                return "leader";
            case 3:
                _split = random.Next(4) == 0 ? null : [("3", random.Next(3)), ("1", random.Next(3))];
                return "split";
            default:
                string?[] states =
                    [null, RolloutState.Running, RolloutState.Completed, RolloutState.RolledBack, RolloutState.Superseded];
                Rollout = states[random.Next(states.Length)] is { } state
                    ? Rollout.Start("1", "2", Settings, DateTimeOffset.UtcNow) with { State = state, Step = random.Next(2) }
                    : null;
                return $"rollout {Rollout?.State}";
        }
    }

    public ServiceInstance Describe(int place, ServiceInstance instance) => instance with
    {
        Version = Versions[place],
        Weight = _weights[place],
        Health = _isCritical[place] ? InstanceHealth.Critical : InstanceHealth.Passing,
        LeaderToken = _tokens[place] is { } token ? new FencingToken(token) : null,
    };

    /// <summary>Returns the part of the leader's traffic for each instance.</summary>
    public double[] GetLeaderParts() => [.. _tokens.Select((token, place) => token == _tokens.Max() && !_isCritical[place] ? 1.0 : 0)];

    /// <summary>Returns the part of forward authentication's checks for each instance. A version without a share gets none.</summary>
    public double[] GetCheckParts() => PrefersLeader ? GetLeaderParts() : GetParts(hasFallback: false);

    /// <summary>Returns the part of the other traffic for each instance.</summary>
    public double[] GetParts(bool hasFallback = true)
    {
        int[] healthy = [.. Enumerable.Range(0, Count).Where(place => !_isCritical[place])];
        var shares = Rollout?.Percent is { } percent ? [("1", 100 - percent), ("2", percent)] : _split ?? [];
        var groups = shares.Select(share => (share.Item2, Array.FindAll(healthy, place => Versions[place] == share.Item1)))
            .Where(static group => group is ( > 0, [_, ..])).DefaultIfEmpty((1, hasFallback || shares.Length == 0 ? healthy : [])).ToList();
        var parts = new double[Count];
        foreach (var (weight, members) in groups)
        {
            var sum = members.Sum(place => (double)_weights[place]);
            foreach (var place in members)
            {
                parts[place] = (sum == 0 ? 1.0 / members.Length : _weights[place] / sum) * weight / groups.Sum(static one => one.Item1);
            }
        }

        return parts;
    }
}
