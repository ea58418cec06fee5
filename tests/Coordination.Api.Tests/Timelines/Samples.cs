using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;

namespace Coordination.Api.Tests.Timelines;

/// <summary>Records and stores for tests.</summary>
internal static class Samples
{
    /// <summary>2026-01-31T00:00:00Z.</summary>
    public const long Midnight = 1_769_817_600_000;

    public const long Hour = 3_600_000;

    public static readonly TimelineOptions Small = new(1 << 20, TimeSpan.FromDays(7));

    /// <summary>Returns a hold of 5 ms that begins some milliseconds after midnight.</summary>
    public static TimelineRecord Hold(
        long token, long time, string holder = "a", Ending ending = Ending.Released, string application = "") =>
        new(RecordKind.Hold, token, new Holder(holder, application), Midnight + time, Midnight + time + 5, ending) { Lease = 7 };

    public static TimelineStore NewStore(TimelineOptions? options = null)
    {
        var store = new TimelineStore(options ?? Small);
        store.Tick(Midnight);
        return store;
    }
}
