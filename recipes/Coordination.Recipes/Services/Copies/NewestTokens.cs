using System.Collections.Immutable;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes;

/// <summary>
/// The greatest fencing token that a copy of the registry has seen for each service and election. A leader that crashed keeps its token in
/// the store until its registration expires, and one that was paused can write it again. Neither may count as the leader when a later one
/// has resigned. Immutable.
/// </summary>
internal sealed class NewestTokens(ImmutableDictionary<(string Service, string? Election), FencingToken> tokens)
{
    /// <summary>The number of tokens above which those of services without instances are forgotten.</summary>
    private const int TokensMax = 10_000;

    public static NewestTokens None { get; } = new(ImmutableDictionary<(string, string?), FencingToken>.Empty);

    /// <summary>Records the tokens of a service, and removes the earlier ones from its instances.</summary>
    public NewestTokens Supersede(Instances.Builder instances, ImmutableSortedDictionary<string, Instances> services)
    {
        var newest = tokens.Count > TokensMax ? tokens.RemoveRange(tokens.Keys.Where(key => !services.ContainsKey(key.Service))) : tokens;
        var announced = instances.Values.Where(static instance => instance.LeaderToken is not null);
        foreach (var instance in announced.OrderByDescending(static instance => instance.LeaderToken).ToList())
        {
            var (key, token) = ((instance.Service, instance.Election), instance.LeaderToken!.Value);
            if (token < newest.GetValueOrDefault(key))
            {
                instances[instance.Id] = instance with { LeaderToken = null };
            }
            else
            {
                newest = newest.SetItem(key, token);
            }
        }

        return new NewestTokens(newest);
    }
}
