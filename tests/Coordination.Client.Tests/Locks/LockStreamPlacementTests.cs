namespace Coordination.Client.Tests.Locks;

public sealed class LockStreamPlacementTests
{
    /// <summary>Each letter is a tick with acquisitions of a key whose leader has that name. Capitals are busy ticks.</summary>
    [Theory]
    [InlineData("AAAAAAA", null)]
    [InlineData("AAAAAAAA", "A")]
    [InlineData("aaaaaaaaaaaa", null)]
    [InlineData("AAAAbbAAAA", "A")]
    [InlineData("AAAABAAAABAAAA", null)]
    [InlineData("AAAAAAAABBBBBBBB", "B")]
    [InlineData("AAAAAAAA!A", null)]
    public void Only_a_stream_that_is_busy_with_one_leader_for_two_seconds_moves(string ticks, string? expected)
    {
        var placement = new LockStreamPlacement<string>(static key => string.Intern(key.ToString()), acquisitionsMin: 2);

        foreach (var tick in ticks)
        {
            if (tick == '!')
            {
                placement.OnFailure();
                continue;
            }

            for (var count = char.IsUpper(tick) ? 2 : 1; count > 0; count--)
            {
                placement.OnAcquisition($"{tick}");
            }

            placement.OnTick();
        }

        Assert.Equal(expected, placement.Preferred);
    }
}
