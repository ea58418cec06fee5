namespace Coordination.Recipes.Tests;

/// <summary>Checks limits in real time.</summary>
internal static class TimeLimit
{
    private const int MeasurementsMax = 3;

    /// <summary>
    /// Fails unless one of a few measurements is within the limit. A stall of the machine lengthens one measurement, and a slow product
    /// lengthens all. Exceptions are never retried.
    /// </summary>
    public static async Task ExpectWithin(TimeSpan limit, Func<Task<TimeSpan>> measure)
    {
        List<TimeSpan> measured = [await measure()];
        while (measured[^1] > limit)
        {
            Assert.True(measured.Count < MeasurementsMax, $"All measurements are above {limit}: {string.Join(", ", measured)}.");
            measured.Add(await measure());
        }
    }
}
