using System.Net;
using System.Net.Sockets;
using System.Runtime.Versioning;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Running;
using Coordination.Recipes;

namespace Coordination.Ctl.Tests.Running;

[SupportedOSPlatform("linux")]
public sealed class RunSettingsTests
{
    [Theory]
    [InlineData("--service a --port 1 sh", 128, "after two dashes")]
    [InlineData("-- sh", 128, "--service, --leader, or both")]
    [InlineData("--service a -- sh", 128, "--service needs --port")]
    [InlineData("--leader a --port 1 -- sh", 128, "--port needs --service")]
    [InlineData("--service a/b --port 1 -- sh", 128, "slash")]
    [InlineData("--service a --port 65536 -- sh", 128, "from 1 to 65535")]
    [InlineData("--service a --port 1 --address a:1 -- sh", 128, "without a port")]
    [InlineData("--service a --port 1 --check /health -- sh", 128, "http:/PATH")]
    [InlineData("--service a --port 1 --check-settings intervall=1s -- sh", 128, "has 'intervall'")]
    [InlineData("--service a --port 1 --metadata team -- sh", 128, "KEY=VALUE")]
    [InlineData("--service a --port 1 --ports grpc=x -- sh", 128, "The port 'grpc' must be a number")]
    [InlineData("--service a --port 1 --priority 1 -- sh", 128, "--priority needs --leader")]
    [InlineData("--leader a --ttl 1s -- sh", 128, "from 2s")]
    [InlineData("--leader a -- no-such-program", 127, "was not found in $PATH")]
    [InlineData("--leader a -- /etc/passwd", 126, "is not executable")]
    public void A_mistake_is_named(string arguments, int exitCode, string message)
    {
        var error = Assert.Throws<CommandException>(() => Read(arguments));

        Assert.Equal(exitCode, error.ExitCode);
        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("--service a", 15)]
    [InlineData("--service a --leader a", 2)]
    [InlineData("--service a --leader a --drain-timeout 15s", 15)]
    public void A_leader_drains_within_the_time_that_proxies_hold_requests(string flags, int seconds) =>
        Assert.Equal(TimeSpan.FromSeconds(seconds), Read($"{flags} --port 1 -- sh").DrainTimeout);

    [Theory]
    [InlineData("orders", "elections/orders")]
    [InlineData("team/orders", "elections/team/orders")]
    [InlineData("elections/team/orders", "elections/team/orders")]
    public void A_short_name_is_the_election_of_hosts_with_that_name(string name, string full) =>
        Assert.Equal(full, Read($"--leader {name} --service web --address 10.0.0.1 --port 80 -- sh").Instance?.Election);

    [Fact]
    public async Task The_health_changes_after_the_configured_failures()
    {
        using var listener = new TcpListener(IPAddress.Loopback, 0);
        listener.Start();
        var port = ((IPEndPoint)listener.LocalEndpoint).Port;
        var settings = Read($"--service a --port {port} --address 127.0.0.1 --check-settings failures=2,timeout=1m -- sh");
        var check = new ProgramCheck(settings, settings.Instance!);
        Assert.Equal(InstanceHealth.Passing, await CheckAsync());

        listener.Stop();

        Assert.Equal((InstanceHealth.Passing, InstanceHealth.Critical), (await CheckAsync(), await CheckAsync()));

        async Task<InstanceHealth> CheckAsync() => (await check.CheckAsync(TestContext.Current.CancellationToken)).Health;
    }

    private static RunSettings Read(string arguments) => new(ArgumentParser.Parse(arguments.Split(' '), RunCommand.Command.Flags));
}
