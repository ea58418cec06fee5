using System.Buffers.Binary;
using System.Collections.Immutable;
using System.Security.Cryptography;
using System.Text;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Recipes;

/// <summary>
/// The highest fencing token seen for each service and election. The store can contain older tokens: a crashed leader keeps its token until
/// its registration expires, and a paused leader can write its token again. Such an instance must not count as the leader after its
/// successor has resigned. Immutable.
/// </summary>
/// <param name="tokens">The tokens by the hash of both names, which can be long.</param>
/// <param name="countMax">The number of tokens above which those of elections without instances are discarded.</param>
internal sealed class NewestTokens(ImmutableDictionary<UInt128, FencingToken> tokens, int countMax)
{
    private const int UnusedMax = 10_000;

    public static NewestTokens None { get; } = new(ImmutableDictionary<UInt128, FencingToken>.Empty, UnusedMax);

    public int Count => tokens.Count;

    /// <summary>Records the tokens of a service, and removes the earlier ones from its instances.</summary>
    public NewestTokens Supersede(Instances.Builder instances, ImmutableSortedDictionary<string, Instances> services)
    {
        var (newest, limit) = (tokens, countMax);
        if (Count > limit)
        {
            var used = services.Values.SelectMany(static service => service.Values).Concat(instances.Values).Select(HashOf);
            newest = tokens.RemoveRange(tokens.Keys.Except(used));
            limit = newest.Count + UnusedMax;
        }

        var announced = instances.Values.Where(static instance => instance.LeaderToken is not null);
        foreach (var instance in announced.OrderByDescending(static instance => instance.LeaderToken).ToList())
        {
            var (key, token) = (HashOf(instance), instance.LeaderToken!.Value);
            if (token < newest.GetValueOrDefault(key))
            {
                instances[instance.Id] = instance with { LeaderToken = null };
            }
            else
            {
                newest = newest.SetItem(key, token);
            }
        }

        return new NewestTokens(newest, limit);
    }

    private static UInt128 HashOf(ServiceInstance instance) => BinaryPrimitives.ReadUInt128LittleEndian(
        SHA256.HashData(Encoding.UTF8.GetBytes($"{instance.Election?.Length}:{instance.Election}{instance.Service}")));
}
