using Coordination.Replication.Repairs;

namespace Coordination.Replication.Tests.Repairs;

public sealed class RevisionFloorTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.FromUnixTimeSeconds(1_800_000_000);

    [Fact]
    public void Restore_of_an_old_backup_continues_above_a_repair_a_second_earlier()
    {
        var restored = RevisionFloor.After(12, Now);
        var repaired = RevisionFloor.After(restored + 200, Now.AddSeconds(1));

        Assert.Equal(1_800_000_000_000_000, restored);
        Assert.InRange(repaired, restored + 201, RevisionFloor.After(12, Now.AddSeconds(2)) - 200);
    }

    [Theory]
    [InlineData(1970, 12)]
    [InlineData(2300, 12)]
    [InlineData(2026, 1_800_000_000_000_000)]
    public void Wrong_clock_gives_the_margin(int year, long known) =>
        Assert.Equal(known + 1_000_000_000, RevisionFloor.After(known, new DateTimeOffset(year, 1, 1, 0, 1, 0, TimeSpan.Zero)));
}
