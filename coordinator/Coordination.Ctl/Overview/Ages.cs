using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Overview;

/// <summary>Writes how long ago something was, in the largest units.</summary>
internal static class Ages
{
    /// <summary>Returns a cell with the time since a moment. In JSON it has the moment.</summary>
    public static Cell CellSince(string? moment) => new(moment, Shown: Since(moment, DateTimeOffset.UtcNow));

    /// <summary>
    /// Returns since when a process waits or, as the first of its queue, since when it has the lock or leads. Earlier releases of the
    /// client library do not write the latter, and it is not known within the first second.
    /// </summary>
    public static Cell CellSince(Waiter waiter) =>
        CellSince(waiter.Position == 0 ? waiter.Description?.Acquired : waiter.Description?.Since);

    /// <summary>Returns the time since a moment such as 2026-01-31T12:00:00Z; null if the text is none.</summary>
    public static string? Since(string? moment, DateTimeOffset now) => StoredTime.Find(moment) is { } start ? Format(now - start) : null;

    public static string Format(TimeSpan age) => ShortDuration.Write(age);
}
