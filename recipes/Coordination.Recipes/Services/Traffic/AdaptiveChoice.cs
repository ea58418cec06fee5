namespace Coordination.Recipes;

/// <summary>The default load balancing: a draw by weight, which stands unless another drawn instance is clearly better.</summary>
internal static class AdaptiveChoice
{
    /// <summary>With one comparison, two bad instances would often meet only each other.</summary>
    private const int Comparisons = 3;

    /// <summary>Returns the index of the chosen instance.</summary>
    public static int Choose(InstanceState[] instances, WeightedDraw weights, ServiceTraffic service, Random random, TimeSpan now)
    {
        var chosen = weights.At(random.NextDouble());
        for (var compared = 0; compared < Comparisons && instances.Length > 1; compared++)
        {
            var other = weights.AtOther(random.NextDouble(), chosen);
            chosen = instances[chosen].IsWorseThan(instances[other], weights[other] / weights[chosen], service, now) ? other : chosen;
        }

        return chosen;
    }
}
