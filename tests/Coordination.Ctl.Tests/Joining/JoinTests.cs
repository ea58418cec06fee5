namespace Coordination.Ctl.Tests.Joining;

/// <summary>Joins that overlap, crash or replace a machine.</summary>
[Trait("Tier", "Long")]
public sealed class JoinTests : IAsyncDisposable
{
    private readonly Site _site = new();

    private Machine First => _site.First;

    [Fact]
    public async Task Four_machines_join_at_the_same_time()
    {
        await _site.StartAsync(5);

        await First.KillAsync();
        await _site.Machines[1].KillAsync();

        Assert.Equal("OK", await _site.RunAsync("put", "a", "1"));
    }

    [Fact]
    public async Task The_second_member_can_be_lost_before_the_third_one_joins()
    {
        await First.StartAsync("--init");
        var second = _site.Add();
        await second.StartAsync(_site.Join);
        await _site.RunAsync("put", "a", "1");
        await second.LoseDataAsync();

        await _site.RunAsync("put", "a", "2");
        await Task.WhenAll(second.StartAsync(), _site.Add().StartAsync(_site.Join));

        await _site.WaitForVotersAsync(3);
    }

    /// <summary>Each start is killed when the next file appears, and the same command line follows.</summary>
    [Fact]
    public async Task A_crash_at_any_step_is_followed_by_success()
    {
        await CrashAsync(First, "--init", "pki/authority", "identity", "pki/member.pem", "wal", "pki/root-endpoints", "../contexts.json");
        await First.StartAsync();
        await _site.Add().StartAsync(_site.Join);

        var third = _site.Add();
        await CrashAsync(third, _site.Join, "node.lock", "pki/authority", "pki/member.pem", "identity", "wal", "state", "participants");
        await third.StartAsync();

        await _site.WaitForVotersAsync(3);

        static async Task CrashAsync(Machine machine, string flag, params string[] files)
        {
            foreach (var file in files)
            {
                await machine.LaunchAsync(flag);
                await machine.WaitForAsync(() => Path.Exists(Path.Combine(machine.Data, file)));
                await machine.KillAsync();
            }
        }
    }

    [Fact]
    public async Task Abandoned_joins_do_not_block_later_ones()
    {
        await First.StartAsync("--init");

        // This is what a machine leaves that stops after its request.
        await _site.RunAsync("member", "add", "gone1", "--learner", $"--peer-urls={_site.Add().PeerUrl}");
        await _site.RunAsync("member", "add", "gone2", "--learner", $"--peer-urls={_site.Add().PeerUrl}");
        await Task.WhenAll(_site.Add().StartAsync(_site.Join), _site.Add().StartAsync(_site.Join));

        await _site.WaitForVotersAsync(3);
    }

    [Fact]
    public async Task A_machine_that_starts_slowly_keeps_its_place()
    {
        await First.StartAsync("--init");
        await _site.Add().StartAsync(_site.Join);
        var third = _site.Add();
        await third.LaunchAsync(_site.Join);
        await third.WaitForAsync(() => File.Exists(Path.Combine(third.Data, "identity")));

        await third.FreezeAsync(TimeSpan.FromSeconds(40));

        await _site.WaitForVotersAsync(3);
    }

    [Fact]
    public async Task A_reinstalled_first_machine_creates_no_second_cluster_and_returns_with_a_new_id()
    {
        await _site.StartAsync(3);
        await _site.RunAsync("put", "a", "1");
        var id = (await _site.ListMembersAsync()).Single(static member => member[2] == "m1")[0];
        var oldToken = First.Read("join-token");
        await First.LoseDataAsync();

        await First.ExpectRefusalAsync("has already created a cluster");
        File.Move(First.Contexts, _site.PathOf("contexts"));
        await First.ExpectRefusalAsync("would create a second cluster");
        File.Move(_site.PathOf("contexts"), First.Contexts);
        await First.ExpectRefusalAsync("names only this machine's address", $"--join={oldToken}");
        await First.StartAsync($"--join={await _site.RunAsync("token", "create")}");

        await _site.WaitForVotersAsync(3);
        Assert.DoesNotContain(id, (await _site.ListMembersAsync()).Select(static member => member[0]));
        Assert.Equal("a\n1", await _site.RunAsync($"--endpoints={First.ClientUrl}", "get", "a"));
    }

    public ValueTask DisposeAsync() => _site.DisposeAsync();
}
