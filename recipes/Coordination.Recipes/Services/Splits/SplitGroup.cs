namespace Coordination.Recipes;

/// <summary>The instances of one share of a split that gets traffic.</summary>
/// <typeparam name="T">The type in which a reader keeps its instances.</typeparam>
/// <param name="Share">The share.</param>
/// <param name="Part">Its part of the traffic, from 0 to 1.</param>
/// <param name="Members">Its available instances; not empty.</param>
internal sealed record SplitGroup<T>(SplitShare Share, double Part, IReadOnlyList<T> Members);
