using System.Globalization;
using System.Text;
using Coordination.Recipes;

namespace Coordination.Api.Recipes;

/// <summary>Searches and sorts instances for people, who see one page of a long list.</summary>
internal static class InstanceListing
{
    /// <summary>Returns whether the id, or the address with its port, contains a text. Every instance contains the empty text.</summary>
    public static bool Contains(ServiceInstance instance, string part) =>
        Contains(instance.Id, part) || Contains(string.Create(CultureInfo.InvariantCulture, $"{instance.Address}:{instance.Port}"), part);

    public static bool Contains(string text, string part) => text.Contains(part, StringComparison.OrdinalIgnoreCase);

    /// <summary>Sorts instances by their state, and then by their ids.</summary>
    /// <param name="instances">The instances.</param>
    /// <param name="first">The ids of instances with other problems.</param>
    public static List<ServiceInstance> SortProblemsFirst(IEnumerable<ServiceInstance> instances, IEnumerable<string> first)
    {
        var named = first.ToHashSet(StringComparer.Ordinal);
        int RankOf(ServiceInstance instance) => instance switch
        {
            { Health: InstanceHealth.Critical } => 0,
            _ when named.Contains(instance.Id) => 1,
            { IsDraining: true } => 2,
            { Health: InstanceHealth.Warning } => 3,
            _ => 4,
        };

        return [.. instances.OrderBy(RankOf).ThenBy(static instance => SortKeyOf(instance.Id), StringComparer.Ordinal)];
    }

    /// <summary>Puts its length before each number, so that 2 sorts before 10.</summary>
    private static string SortKeyOf(string id)
    {
        var key = new StringBuilder();
        for (var rest = id.AsSpan(); !rest.IsEmpty;)
        {
            var digits = rest.IndexOfAnyExceptInRange('0', '9') is >= 0 and var end ? end : rest.Length;
            if (digits > 0)
            {
                key.Append('0').Append((char)digits);
            }

            key.Append(rest[..Math.Max(1, digits)]);
            rest = rest[Math.Max(1, digits)..];
        }

        return key.ToString();
    }
}
