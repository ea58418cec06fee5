using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>The elections in the store that the value of <c>--leader</c> stands for.</summary>
/// <param name="Full">The election of the clients, below <c>elections/</c>.</param>
/// <param name="Literal">The election of releases up to 0.3.0, which added no prefix to a name with a slash; null if the same.</param>
internal sealed record ElectionName(string Full, string? Literal)
{
    public static ElectionName Of(string name) => name.StartsWith(ShortNames.Elections, StringComparison.Ordinal)
        ? new(name, null)
        : new(ShortNames.Elections + name, name.Contains('/', StringComparison.Ordinal) ? name : null);
}
