using System.Collections.Immutable;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes;

/// <summary>
/// The highest fencing token seen for each service and election. The store can contain older tokens: a crashed leader keeps its token until
/// its registration expires, and a paused leader can write its token again. Such an instance must not count as the leader after its
/// successor has resigned. Immutable.
/// </summary>
internal sealed class NewestTokens(ImmutableDictionary<(string Service, string? Election), FencingToken> tokens)
{
    /// <summary>The number of tokens at which the tokens of services without instances are discarded.</summary>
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
