namespace Coordination.Recipes;

/// <summary>The remaining time of a lease, as a reader of the registry has polled it.</summary>
/// <param name="SentAt">The monotonic time before the request.</param>
/// <param name="Seconds">The remaining time; negative if the lease has ended.</param>
/// <param name="Term">The cluster's term.</param>
internal readonly record struct LeaseReading(TimeSpan SentAt, long Seconds, ulong Term)
{
    /// <summary>Returns whether the owner has renewed the lease since another reading. A new leader also extends all leases.</summary>
    public bool ShowsRenewalSince(LeaseReading earlier) => Term == earlier.Term && earlier.Seconds >= 0 && Seconds > earlier.Seconds;

    /// <summary>
    /// Returns whether the lease has not lost a second for so long that its owner must renew it more often than once a second.
    /// </summary>
    public bool IsSteadySince(LeaseReading earlier, long grantedSeconds) =>
        Term == earlier.Term && Seconds > 0 && Seconds == earlier.Seconds && Seconds >= grantedSeconds - 1
        && SentAt - earlier.SentAt >= TimeSpan.FromSeconds(3);
}
