using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using Coordination.Processes.Languages;
using Coordination.Recipes.Tests.Servers;

namespace Coordination.Recipes.Tests.Languages;

[Trait("Tier", "System")]
public sealed class OwnClusterTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Clients_skip_another_cluster_and_find_their_own_with_a_new_id()
    {
        await ClientPackages.PrepareAsync();
        var starts = 0;
        await using var own = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => [$"--initial-cluster-token={++starts}"] };
        await using var other = new ServerCluster(ServerCommand.Coordinator, 1);
        await using var spare = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = static _ => ["--force-new-cluster"] };
        await own.StartAll(Cancelled);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([own.Url, other.Url, spare.Url], Timeout: 3), async workers =>
        {
            await UntilServedAsync(workers);
            await other.StartAll(Cancelled);
            await own.Kill(0, Cancelled);

            var results = await Task.WhenAll(workers.Select(static worker => worker.RunAsync("leader", "a")));

            Assert.Equal(["unavailable", "unavailable", "unavailable"], results);
            Directory.Delete(own.DataDirectoryOf(0), recursive: true);
            await own.Restart(0, Cancelled);
            await UntilServedAsync(workers);

            // A restore can be at an endpoint that has never responded. This flag counts as one.
            await own.Kill(0, Cancelled);
            await other.Kill(0, Cancelled);
            await CopyAsync(other, spare);
            await spare.StartAll(Cancelled);
            await UntilServedAsync(workers);
        });
    }

    [Fact]
    public async Task Clients_follow_a_restore_with_the_same_id_and_never_return_to_the_old_members()
    {
        await ClientPackages.PrepareAsync();
        var isForced = "true";
        await using var old = new ServerCluster(ServerCommand.Coordinator, 1);
        await using var later = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => [$"--force-new-cluster={isForced}"] };
        await old.StartAll(Cancelled);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([old.Url, later.Url], Timeout: 3), async workers =>
        {
            await UntilServedAsync(workers);
            await old.Kill(0, Cancelled);
            await CopyAsync(old, later);
            await later.StartAll(Cancelled);
            await UntilServedAsync(workers);
            await old.Restart(0, Cancelled);
            await later.Kill(0, Cancelled);

            var results = await Task.WhenAll(workers.Select(static worker => worker.RunAsync("leader", "a")));

            Assert.Equal(["unavailable", "unavailable", "unavailable"], results);
            isForced = "false";
            await later.Restart(0, Cancelled);
            await UntilServedAsync(workers);
        });
    }

    [Fact]
    public async Task Clients_skip_an_empty_cluster_with_the_same_id()
    {
        await ClientPackages.PrepareAsync();
        string[] flags = ["--initial-advertise-peer-urls=http://127.0.0.1:1", "--initial-cluster=m0=http://127.0.0.1:1"];
        await using var own = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => flags };
        await using var empty = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => flags };
        await own.StartAll(Cancelled);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([own.Url, empty.Url], Timeout: 3), async workers =>
        {
            await UntilServedAsync(workers);
            await empty.StartAll(Cancelled);
            await own.Kill(0, Cancelled);

            var results = await Task.WhenAll(workers.Select(static worker => worker.RunAsync("leader", "a")));

            Assert.Equal(["unavailable", "unavailable", "unavailable"], results);
        });
    }

    [Theory]
    [InlineData(false, "127.0.0.1")]
    [InlineData(true, "127.0.0.1")]
    [InlineData(false, "localhost")]
    public async Task Clients_skip_a_restored_cluster_at_the_address_of_a_removed_member(bool hasSameId, string host)
    {
        await ClientPackages.PrepareAsync();
        await using var own = new ServerCluster(ServerCommand.Coordinator, 2) { FlagsOf = static _ => ["--strict-reconfig-check=false"] };
        await own.StartAll(Cancelled);

        // With a host name that the members do not advertise, the clients cannot discover them.
        string[] urls = [.. own.Urls.Reverse().Select(url => url.Replace("127.0.0.1", host, StringComparison.Ordinal))];
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([.. urls], Timeout: 3), async workers =>
        {
            await UntilHeldAsync(workers, "before");
            await RemoveSecondMemberAsync(own);

            // The sessions move to the remaining member, which sends its list first.
            await Task.WhenAll(workers.Select(static worker => worker.HoldAsync($"after-{worker}")));
            string[] flags = [];
            await using var other = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => flags };
            await own.Kill(0, Cancelled);
            if (hasSameId)
            {
                await CopyAsync(own, other);
            }
            else
            {
                await other.StartAll(Cancelled);
                await other.Kill(0, Cancelled);
            }

            flags = ["--force-new-cluster", $"--listen-client-urls={own.Urls[1]}", $"--advertise-client-urls={own.Urls[1]}"];
            other.Start(0);
            await using var observer = new CoordinationClient(
                new CoordinationClientOptions { Endpoints = { new Uri(own.Urls[1]) }, RequestTimeout = TimeSpan.FromMinutes(1) });
            await observer.KeyValues.GetAsync("ready", cancellationToken: Cancelled);

            var results = await Task.WhenAll(workers.Select(static worker => worker.RunAsync("leader", "a")));

            Assert.Equal(["unavailable", "unavailable", "unavailable"], results);
        });
    }

    /// <summary>Clients behind a balancer must not depend on the member that served their first request.</summary>
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Clients_with_one_address_follow_a_wipe_after_a_removal()
    {
        await ClientPackages.PrepareAsync();
        await using var own = new ServerCluster(ServerCommand.Coordinator, 2) { FlagsOf = static _ => ["--strict-reconfig-check=false"] };
        await own.StartAll(Cancelled);
        await using var balancer = await Balancer.Start(own, BalancerMode.Tcp);
        await LanguageCluster.WithNewWorkersAsync(new WorkerSettings([balancer.Url]), async workers =>
        {
            await UntilServedAsync(workers);
            await RemoveSecondMemberAsync(own);
            await Task.WhenAll(workers.Select(static worker => worker.HoldAsync($"{worker}")));
            await own.Kill(0, Cancelled);
            await using var wiped = new ServerCluster(ServerCommand.Coordinator, 1) { FlagsOf = _ => [$"--listen-client-urls={own.Url}"] };

            wiped.Start(0);

            await UntilServedAsync(workers);
        });
    }

    [Theory]
    [InlineData(Language.Node)]
    [InlineData(Language.Python)]
    public async Task A_setting_with_a_CA_rejects_plain_HTTP(Language language)
    {
        await ClientPackages.PrepareAsync();
        using var authority = new TestCertificateAuthority();
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(authority.CertificateFile);
        var address = $"127.0.0.1:{ReservedPorts.Next()}";
        var setting = $"http://{address},https://{address}#ca={Base64Url.EncodeToString(certificate.RawData)}";
        string[] words = language == Language.Node
            ? ["node", "-e", $"import('coordination-client').then((sdk) => new sdk.Client({{ endpoints: '{setting}' }}))"]
            : [ClientPackages.Python, "-c", $"import coordination; coordination.Client('{setting}')"];

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => ClientPackages.RunAsync(words[0], words[1..]));

        Assert.Contains("must begin with https://", failure.Message, StringComparison.Ordinal);
    }

    private static async Task RemoveSecondMemberAsync(ServerCluster own)
    {
        using var remaining = new Client.Endpoint(new Uri(own.Url), new CoordinationClientOptions());
        var members = await remaining.Cluster.MemberListAsync(new(), cancellationToken: Cancelled);
        var removed = members.Members.Single(static member => member.Name == "m1").ID;
        await remaining.Cluster.MemberRemoveAsync(new() { ID = removed }, cancellationToken: Cancelled);
        await own[1].Exit(Cancelled);
    }

    private static async Task CopyAsync(ServerCluster source, ServerCluster target)
    {
        Directory.CreateDirectory(target.DataDirectoryOf(0));
        await ClientPackages.RunAsync("cp", "--archive", $"{source.DataDirectoryOf(0)}/.", target.DataDirectoryOf(0));
    }

    /// <summary>On a busy machine, a new cluster can miss the workers' short timeout. Their result is then not a token.</summary>
    private static Task UntilHeldAsync(Worker[] workers, string name) => Task.WhenAll(workers.Select(worker =>
        Eventually.Succeeds(() => worker.HoldAsync($"{name}-{worker}"), WaitOptions.Despite<FormatException>())));

    private static Task UntilServedAsync(Worker[] workers) =>
        Task.WhenAll(workers.Select(static worker => Eventually.Equal("", () => worker.RunAsync("leader", "a"))));
}
