namespace Coordination.Ctl.Tests.Joining;

/// <summary>Members with the built-in CA that return at other addresses.</summary>
public sealed class MoveTests : IAsyncDisposable
{
    private readonly Site _site = new();

    [Fact]
    [Trait("Tier", "Long")]
    public async Task A_member_rejoins_at_a_new_address_and_its_copies_do_not_start()
    {
        await _site.StartAsync(3);
        var (members, ids) = (_site.Machines.ToArray(), await ListIdsAsync(_site.Machines));
        var moved = members[2];
        await moved.KillAsync();
        var leftBehind = await CloneAsync(moved);
        leftBehind.Ports = moved.Ports;
        await Eventually.Returns(
            () => _site.TryAsync("doctor", "--observe=100ms", "-w=json"),
            static run => run.Output.Contains("give that in --address", StringComparison.Ordinal));

        moved.Host = "127.0.0.13";
        await moved.StartAsync();
        await moved.KillAsync();
        var clone = await CloneAsync(moved);
        await moved.StartAsync();

        await clone.ExpectRefusalAsync($"which runs at {moved.PeerUrl}", _site.Join);
        await leftBehind.ExpectRefusalAsync($"which runs at {moved.PeerUrl}", _site.Join);
        Assert.Equal(ids, await ListIdsAsync(members));
        await members[1].KillAsync();
        Assert.Equal("OK", await _site.RunAsync("put", "needs-its-vote", "1"));
    }

    [Theory]
    [Trait("Tier", "Long")]
    [InlineData(false)]
    [InlineData(true)]
    public async Task All_members_rejoin_at_new_addresses_even_at_those_of_each_other(bool exchanges)
    {
        await _site.StartAsync(3);
        await _site.RunAsync("put", "a", "1");
        var (members, ids) = (_site.Machines, await ListIdsAsync(_site.Machines));
        var context = $"--context=127.0.0.1:{_site.First.Ports.Client}";
        await Task.WhenAll(members.Select(static member => member.KillAsync()));
        (members[0].Ports, members[1].Ports, members[2].Host) = (members[1].Ports, members[0].Ports, "127.0.0.13");
        if (!exchanges)
        {
            (members[0].Host, members[1].Host) = ("127.0.0.11", "127.0.0.12");
        }

        Assert.Contains("--peer-seeds", (await _site.TryAsync("doctor", "--dial-timeout=1s")).Output, StringComparison.Ordinal);
        await members[0].LaunchAsync();
        await members[0].WaitForAsync(() => members[0].Output.Contains("list these in --peer-seeds", StringComparison.Ordinal));
        var seeds = exchanges ? "" : string.Join(',', members.Select(static member => new Uri(member.PeerUrl).Authority));
        await Task.WhenAll(members.Skip(1).Select(member => member.StartAsync(_site.Join, $"--peer-seeds={seeds}", "--orleans-silo=true")));
        await members[0].WaitForAsync(() => members[0].Output.Contains("ready to serve", StringComparison.Ordinal));

        await _site.RunAsync("context", "refresh", context, $"--endpoints={members[0].ClientUrl}");
        Assert.Equal("a\n1", await _site.RunAsync("get", "a"));
        Assert.Equal(ids, await ListIdsAsync(members));
        await Eventually.Holds(
            () => exchanges || members.Any(static member => member.Output.Contains("any more: root;", StringComparison.Ordinal)));

        // The addresses are recorded, so the next start needs no seeds.
        await Task.WhenAll(members.Select(static member => member.KillAsync()));
        await Task.WhenAll(members.Select(member => member.StartAsync(_site.Join)));
        Assert.Equal("OK", await _site.RunAsync("put", "a", "2"));
    }

    [Fact]
    public async Task A_member_whose_default_directory_has_changed_is_told_its_former_one()
    {
        var machine = _site.First;
        await machine.StartAsync("--init", "--name=before", "--data-dir=");
        machine.Host = "127.0.0.11";

        await machine.ExpectRefusalAsync("before.etcd. To add another member", "--join=expired", "--name=after", "--data-dir=");
        await machine.StartAsync("--join=expired", "--name=after", "--data-dir=before.etcd", "--peer-seeds=127.0.0.11");

        Assert.Contains($"has moved to {machine.PeerUrl}", machine.Output, StringComparison.Ordinal);
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();

    private async Task<Machine> CloneAsync(Machine original)
    {
        var clone = _site.Add();
        await ProgramRun.Expect("cp", ["-a", original.Data, clone.Data], TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
        return clone;
    }

    /// <summary>Returns the ids of the members that are recorded with the current URLs of the machines.</summary>
    private async Task<string[]> ListIdsAsync(IEnumerable<Machine> machines)
    {
        var members = await _site.ListMembersAsync();
        return [.. machines.Select(machine => Assert.Single(members, one => one[3] == machine.PeerUrl && one[4] == machine.ClientUrl)[0])];
    }
}
