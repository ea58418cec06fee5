namespace Coordination.Recipes;

/// <summary>The split that a rollout sets for a service. It is also part of the proxy's state file.</summary>
/// <param name="Service">The service.</param>
/// <param name="From">The old version.</param>
/// <param name="To">The new version.</param>
/// <param name="Percent">The percentage of the requests for the new version.</param>
internal sealed record RolloutSplit(string Service, string From, string To, int Percent)
{
    /// <summary>Returns the split of a rollout; null if the configuration document decides.</summary>
    public static RolloutSplit? Find(string service, Rollout? rollout) =>
        rollout?.Percent is { } percent ? new RolloutSplit(service, rollout.From, rollout.To, percent) : null;

    /// <summary>Returns the splits of the readable rollouts in the keys below a prefix.</summary>
    public static List<RolloutSplit> FindAll(string prefix, IEnumerable<KeyValue> keys) =>
        [.. keys.Select(key => Find(key.Key.ToString()[prefix.Length..], Rollout.Find(key.Value.Bytes.Span))).OfType<RolloutSplit>()];

    /// <summary>Returns the shares. The new version comes first, so that a client that hashing sends to it stays in later steps.</summary>
    public SplitShare[] GetShares() => [new SplitShare(To, null, Percent), new SplitShare(From, null, 100 - Percent)];
}
