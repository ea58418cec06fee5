using Microsoft.Extensions.Time.Testing;

namespace Coordination.Replication.Tests.Hosting;

[Trait("Tier", "System")]
public sealed class LogSizeTests
{
    [Fact]
    public async Task A_quiet_partition_frees_the_old_segments_of_the_log_and_keeps_its_keys()
    {
        var time = new FakeTimeProvider();
        await using var fixture = new HostFixture { Time = time };
        await fixture.OpenAsync();
        await fixture.ApplyAsync(HostFixture.Put("quiet", "kept"));
        var busy = await fixture.Host.CreateAsync(1, [fixture.Host.MemberId]);
        await busy.Started;
        var value = new string('v', 1 << 20);
        for (var put = 0; put < 200; put++)
        {
            await HostFixture.PutAsync(busy, "busy", value);
        }

        Assert.InRange(fixture.Host.GetLogStatus().Segments, 4, 5);

        await Eventually.Holds(() =>
        {
            time.Advance(TimeSpan.FromSeconds(30));
            return fixture.Host.GetLogStatus().Segments <= 2;
        });

        await fixture.CloseAsync();
        await fixture.OpenAsync();
        Assert.Equal("kept", await fixture.ReadAsync("quiet"));
    }
}
