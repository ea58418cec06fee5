using Coordination.Server.Hosting;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Hosting;

[Trait("Tier", "System")]
public sealed class SystemdStartTests
{
    [Fact]
    public async Task The_start_timeout_is_extended_while_data_are_recovered_and_not_while_members_are_missing()
    {
        using var socket = new NotifySocket($"@notify-{Guid.NewGuid():N}");
        using var systemd = new SystemdNotifier(socket.Path);
        var time = new FakeTimeProvider();
        using var start = new SystemdStart(systemd, time);

        start.Report(StartPhase.Recovering);
        Assert.Equal(["STATUS=recovering the data directory"], await socket.ReceiveAsync());
        Assert.Equal(["EXTEND_TIMEOUT_USEC=60000000"], await socket.ReceiveAsync());
        time.Advance(TimeSpan.FromSeconds(20));
        Assert.Equal(["EXTEND_TIMEOUT_USEC=60000000"], await socket.ReceiveAsync());

        start.Report(StartPhase.Joining);
        time.Advance(TimeSpan.FromSeconds(60));
        systemd.Status("next");
        Assert.StartsWith("STATUS=waiting until a majority", Assert.Single(await socket.ReceiveAsync()), StringComparison.Ordinal);
        Assert.Equal(["STATUS=next"], await socket.ReceiveAsync());
    }
}
