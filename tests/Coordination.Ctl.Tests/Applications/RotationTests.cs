using System.Text.RegularExpressions;
using Coordination.Client;
using Coordination.Ctl.Tests.Joining;

namespace Coordination.Ctl.Tests.Applications;

[Trait("Tier", "Long")]
public sealed class RotationTests
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task One_command_rotates_a_password_and_waits_for_the_clients_of_all_members()
    {
        await using var site = new Site();
        await site.StartAsync(3);
        var root = site.First.Read("root-endpoints");
        await using var old = SharedCluster.Connect(At(site.Machines[1], await site.RunAsync("app", "add", "shop")));
        var held = await old.Locks.AcquireAsync("shop", cancellationToken: Token);

        await using var rotation = ServerProcess.Start(
            new ServerCommand(CtlProgram.Path), new DirectoryInfo(site.PathOf("")),
            [$"--endpoints={root}", .. CtlProgram.Patience, "app", "rotate", "shop", "--wait=2m", "--idle=1s"]);

        await Eventually.Holds(
            () => rotation.Output.Contains("shop is used by 127.0.0.1 (connected)", StringComparison.Ordinal)
                && rotation.Output.Contains("#ca=", StringComparison.Ordinal),
            () => rotation.Output);
        await using var renewed = SharedCluster.Connect(At(site.Machines[2], rotation.Output));
        await using var other = await renewed.Locks.AcquireAsync("shop/other", cancellationToken: Token);
        await held.PutAsync("shop/a", "old", cancellationToken: Token);
        await held.DisposeAsync();
        await old.DisposeAsync();
        Assert.Equal(0, await rotation.Exit(Token));
        await other.PutAsync("shop/a", "new", cancellationToken: Token);
        Assert.Equal("root\nshop.2", await site.RunAsync("user", "list"));

        await site.RunAsync("app", "rotate", "shop");
        await site.Machines[1].KillAsync();
        await Eventually.Returns(
            () => site.TryAsync("app", "retire", "shop", "shop.3", "--idle=0s"),
            static run => run.ExitCode == 1 && run.Errors.Contains("do not respond or need an upgrade: m2", StringComparison.Ordinal));
    }

    /// <summary>Returns the setting in a text with only one member.</summary>
    private static string At(Machine member, string text)
    {
        var found = Regex.Match(text, $@"(https://[^@,\s]+@127.0.0.1:{member.Ports.Client})\S*(#ca=\S+)");
        return found.Groups[1].Value + found.Groups[2].Value;
    }
}
