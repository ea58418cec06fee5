using Microsoft.Extensions.Time.Testing;

namespace Coordination.Programs.Tests.Systemd;

[Trait("Tier", "System")]
public sealed class SystemdNotifierTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Reports_arrive_on_sockets_with_a_path_and_on_abstract_ones(bool isAbstract)
    {
        using var socket = Create(isAbstract);
        using var systemd = new SystemdNotifier(socket.Path);

        systemd.Ready("serving");
        systemd.Reloading();
        systemd.Stopping("stopping:\nREADY=1");

        Assert.Equal(["READY=1", "STATUS=serving"], await socket.ReceiveAsync());
        var reloading = await socket.ReceiveAsync();
        Assert.Equal("RELOADING=1", reloading[0]);
        Assert.Matches("^MONOTONIC_USEC=[1-9][0-9]+$", reloading[1]);
        Assert.Equal(["STOPPING=1", "STATUS=stopping: READY=1"], await socket.ReceiveAsync());
    }

    [Theory]
    [InlineData(null)]
    [InlineData("")]
    [InlineData("relative")]
    [InlineData("vsock:2:1234")]
    public void Without_a_socket_that_can_be_used_nothing_is_sent(string? path)
    {
        using var systemd = new SystemdNotifier(path);

        Assert.False(systemd.IsOn);
        systemd.Ready("serving");
    }

    [Fact]
    public void A_socket_that_nobody_reads_from_does_no_harm()
    {
        using var systemd = new SystemdNotifier($"{Path.GetTempPath()}{Guid.NewGuid():N}");

        systemd.Ready("serving");
    }

    [Theory]
    [InlineData("7", 30)]
    [InlineData(null, 30)]
    [InlineData("8", null)]
    public void The_watchdog_counts_when_it_is_meant_for_this_process(string? processId, int? seconds)
    {
        var variables = new Dictionary<string, string?> { ["WATCHDOG_USEC"] = "30000000", ["WATCHDOG_PID"] = processId };

        var environment = SystemdEnvironment.Read(variables.GetValueOrDefault, processId: 7);

        Assert.Equal(seconds, environment.WatchdogTimeout?.TotalSeconds);
        Assert.Null(environment.NotifySocket);
    }

    [Fact]
    public async Task The_watchdog_is_answered_in_time_while_the_node_is_alive()
    {
        using var socket = Create(isAbstract: true);
        using var systemd = new SystemdNotifier(socket.Path);
        var time = new FakeTimeProvider();
        string? problem = null;
        using var watchdog = new SystemdWatchdog(systemd, TimeSpan.FromSeconds(60), () => ValueTask.FromResult(problem), time);
        Assert.Equal(["WATCHDOG=1"], await socket.ReceiveAsync());

        time.Advance(TimeSpan.FromSeconds(30));
        Assert.Equal(["WATCHDOG=1"], await socket.ReceiveAsync());

        problem = "broken";
        time.Advance(TimeSpan.FromSeconds(30));
        systemd.Status("next");
        Assert.Equal(["STATUS=next"], await socket.ReceiveAsync());
    }

    private static NotifySocket Create(bool isAbstract) =>
        new($"{(isAbstract ? "@" : Path.GetTempPath())}notify-{Guid.NewGuid():N}");
}
