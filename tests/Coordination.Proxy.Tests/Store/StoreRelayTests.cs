using System.Net;
using System.Net.Http.Json;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Store;

/// <summary>Tests clients of the store that only know the proxy, while servers are silent or killed.</summary>
[Trait("Tier", "System")]
public sealed class StoreRelayTests
{
    private static readonly TimeSpan CommandMax = TimeSpan.FromSeconds(60);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Theory]
    [InlineData("coordinator")]
    [InlineData("etcd")]
    public async Task Etcdctl_works_through_the_proxy_while_members_are_silent_and_killed(string server)
    {
        var command = server == "etcd"
            ? new ServerCommand(await DebianPackage.Require("etcd-server", "etcd", Token)) { Runner = ["env", "ETCD_ENABLE_V2=true"] }
            : ServerCommand.Coordinator;
        await using var cluster = new ServerCluster(command, size: 3);
        for (var member = 0; member < cluster.Size; member++)
        {
            cluster.Start(member);
        }

        await using var proxy = await StartAsync(new Uri(cluster.Urls[0]));
        var members = proxy.Services.GetRequiredService<StoreMembers>();
        await Eventually.Holds(
            () => members.All.Count(member => member is { IsListed: true, IsHealthy: true }) == 3, () => cluster[0].Output);

        Assert.Equal("OK", await Etcdctl(proxy, "put", "key", "one"));
        Assert.Equal("key\none", await Etcdctl(proxy, "get", "key"));
        Assert.Equal("SUCCESS\n\nOK", await Etcdctl(proxy, ["txn"], "value(\"key\") = \"one\"\n\nput other two\n\n\n"));
        var lease = (await Etcdctl(proxy, "lease", "grant", "60")).Split(' ')[1];
        Assert.Contains("keepalived", await Etcdctl(proxy, "lease", "keep-alive", "--once", lease), StringComparison.Ordinal);
        Assert.Equal("held", await Etcdctl(proxy, "lock", "door", "echo", "held"));
        await SpeaksHttp(proxy);
        if (server == "etcd")
        {
            await SpeaksJsonAndV2(proxy);
        }

        // The watch is the only connection. The member that serves it is first suspended; then the next one is killed.
        await using var watch = new KeyWatch(await DebianPackage.Require("etcd-client", "etcdctl", Token), Url(proxy));
        var first = await MemberOf(watch, members);
        var silent = cluster.Urls.ToList().IndexOf(first.Name);
        cluster.Send(silent, Signal.Stop);
        await PutUntilSeen(proxy, watch, "two");
        cluster.Send(silent, Signal.Continue);
        await Eventually.Holds(() => first.IsHealthy, () => cluster[silent].Output);

        var second = await MemberOf(watch, members);
        await cluster.Kill(cluster.Urls.ToList().IndexOf(second.Name), Token);
        await PutUntilSeen(proxy, watch, "three");

        Assert.Equal("key\nthree", await Etcdctl(proxy, "get", "key"));
        await Eventually.Holds(() => members.All.Count(member => member.IsHealthy) == 2 && !second.IsHealthy, () => watch.Output);
    }

    /// <summary>Plain HTTP uses the same port.</summary>
    private static async Task SpeaksHttp(TestProxy proxy)
    {
        using var client = new HttpClient { BaseAddress = Url(proxy) };
        Assert.Contains("true", await client.GetStringAsync(new Uri("/health", UriKind.Relative), Token), StringComparison.Ordinal);
        Assert.Contains(
            "etcdserver", await client.GetStringAsync(new Uri("/version", UriKind.Relative), Token), StringComparison.Ordinal);
    }

    private static async Task SpeaksJsonAndV2(TestProxy proxy)
    {
        using var client = new HttpClient { BaseAddress = Url(proxy) };
        using var answer = await client.PostAsJsonAsync(
            new Uri("/v3/kv/range", UriKind.Relative), new { key = Convert.ToBase64String("key"u8) }, Token);
        Assert.Contains(
            Convert.ToBase64String("one"u8), await answer.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
        using var put = await client.PutAsync(
            new Uri("/v2/keys/old", UriKind.Relative), new FormUrlEncodedContent([new("value", "fashioned")]), Token);
        Assert.Contains("fashioned", await put.Content.ReadAsStringAsync(Token), StringComparison.Ordinal);
    }

    /// <summary>Returns the member of the only connection. Before the watch has an event, that can be one of an earlier request.</summary>
    private static async Task<StoreMember> MemberOf(KeyWatch watch, StoreMembers members)
    {
        StoreMember[] connected = [];
        await Eventually.Holds(() => watch.HasSeen("one"), () => watch.Output);
        await Eventually.Holds(
            () => (connected = [.. members.All.Where(static member => member.Connections.Value > 0)]) is [_], () => watch.Output);
        return connected[0];
    }

    /// <summary>Writes a value and waits until the watch has received it. Writes can fail while members are down.</summary>
    private static async Task PutUntilSeen(TestProxy proxy, KeyWatch watch, string value)
    {
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        ProgramRun run;
        do
        {
            run = await ProgramRun.Of(
                etcdctl, [$"--endpoints={Url(proxy)}", "--command-timeout=5s", "put", "key", value], CommandMax, Token);
        }
        while (run.ExitCode != 0);

        await Eventually.Holds(() => watch.HasSeen(value), () => watch.Output);
    }

    private static Task<string> Etcdctl(TestProxy proxy, params string[] arguments) => Etcdctl(proxy, arguments, string.Empty);

    private static async Task<string> Etcdctl(TestProxy proxy, string[] arguments, string input)
    {
        var etcdctl = await DebianPackage.Require("etcd-client", "etcdctl", Token);
        var run = await ProgramRun.Expect(
            etcdctl, [$"--endpoints={Url(proxy)}", "--command-timeout=20s", .. arguments], CommandMax, Token, input: input);
        return run.Output.Trim();
    }

    private static Uri Url(TestProxy proxy) => new($"http://{proxy.Services.GetRequiredService<TcpRelays>().All.Single().EndPoint}");

    private static Task<TestProxy> StartAsync(Uri seed) => TestProxy.StartAsync(seed, settings =>
    {
        settings.Proxy.StartupWait = TimeSpan.Zero;
        settings.Proxy.StoreListen.Add(new IPEndPoint(IPAddress.Loopback, 0));
        settings.DrainTime = TimeSpan.FromSeconds(1);
    });

    /// <summary>
    /// Runs <c>etcdctl watch</c>. It exits if it reconnects during an election, also without a proxy. That refusal comes from a live
    /// member, so it is the only reason for a restart.
    /// </summary>
    private sealed class KeyWatch(string etcdctl, Uri proxy) : IAsyncDisposable
    {
        private readonly List<ServerProcess> _runs = [Start(etcdctl, proxy)];

        public string Output => _runs[^1].Output;

        public bool HasSeen(string value)
        {
            if (Output.Contains("watch was canceled (etcdserver: no leader)", StringComparison.Ordinal))
            {
                _runs.Add(Start(etcdctl, proxy));
            }

            return Output.Contains($"key\n{value}", StringComparison.Ordinal);
        }

        public async ValueTask DisposeAsync()
        {
            foreach (var run in _runs)
            {
                await run.DisposeAsync();
            }
        }

        private static ServerProcess Start(string etcdctl, Uri proxy) => ServerProcess.Start(
            new ServerCommand(etcdctl), new DirectoryInfo(Path.GetTempPath()), [$"--endpoints={proxy}", "watch", "--rev=1", "key"]);
    }
}
