namespace Coordination.Recipes;

/// <summary>Provides the time for the rules that have no clock.</summary>
internal static class MonotonicTime
{
    /// <summary>Returns the time since an arbitrary origin.</summary>
    public static TimeSpan GetMonotonic(this TimeProvider time) => time.GetElapsedTime(0);
}
