using System.Net;
using Coordination.Formats;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Rollouts;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy.Tests.Rollouts;

public sealed class RolloutTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    /// <summary>A step that never ends by its time.</summary>
    private static readonly RolloutSettings Half = new([50], 86_400, 10, 0.1, 50);

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_failing_version_loses_its_requests_and_sessions_also_at_proxies_that_start_later()
    {
        var folder = Directory.CreateTempSubdirectory("rollout-");
        var stateFile = Path.Combine(folder.FullName, "state");
        await using var failing = await Backend.StartAsync("new", static context =>
        {
            context.Response.StatusCode = StatusCodes.Status500InternalServerError;
            return Task.CompletedTask;
        });
        var rollout = await StartAsync("failing", failing.Port, "\"proxy.sticky\":\"home\"");
        using var withoutSession = new HttpClient(new SocketsHttpHandler { UseCookies = false });
        var url = new Uri(shared.Proxy.Client.BaseAddress!, "/failing");
        string? session = null;

        var ended = await rollout.SendUntil(
            async () =>
            {
                using var response = await withoutSession.GetAsync(url, Token);
                session = response.IsSuccessStatusCode ? session : response.Headers.GetValues("Set-Cookie").Single().Split(';')[0];
            },
            static current => !current.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
        Assert.StartsWith("The new version has more errors.", ended.Reason, StringComparison.Ordinal);
        Assert.Empty(await rollout.ReadCountsAsync());
        await rollout.UntilPercent(shared.Proxy, 0);
        var requests = failing.Requests;
        using var inSession = new HttpRequestMessage(HttpMethod.Get, url) { Headers = { { "Cookie", session! } } };
        Assert.Equal(HttpStatusCode.OK, (await withoutSession.SendAsync(inSession, Token)).StatusCode);

        // The second proxy has only the state file of the first.
        await using var away = new InterruptibleRelay(shared.Store.Url.Port);
        away.Cut();
        foreach (var store in new[] { shared.Store.Url, new Uri($"http://127.0.0.1:{away.Port}") })
        {
            await using var later = await TestProxy.StartAsync(store, settings => settings.Proxy.StateFile = stateFile);
            await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => withoutSession.GetStringAsync(
                new Uri(later.Client.BaseAddress!, "/failing"), Token)));
            await later.Stop();
        }

        Assert.Equal(requests, failing.Requests);
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task A_version_that_responds_with_404_to_everything_is_rolled_back()
    {
        await using var empty = await Backend.StartAsync(
            "new", static context => Task.FromResult(context.Response.StatusCode = StatusCodes.Status404NotFound));
        var rollout = await StartAsync("empty", empty.Port);

        var ended = await rollout.SendUntil(() => shared.Proxy.GetStatus("/empty"), static current => !current.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
        Assert.StartsWith("The new version refuses or misses more requests.", ended.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_rollout_without_requests_is_rolled_back_at_its_deadline()
    {
        var late = Rollout.Start("1", "2", Half, DateTimeOffset.UtcNow.AddDays(-3));
        await shared.Store.Client.KeyValues.PutAsync("services-rollouts/late", late.Write(), cancellationToken: Token);

        var ended = await Eventually.Returns(new TestRollout(shared.Store.Client, "late").ReadAsync, static one => !one.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
        Assert.Matches("^It did not complete by its deadline, .*Too few requests", ended.Reason);
    }

    [Fact]
    public async Task Users_that_are_balanced_by_hash_keep_their_version_and_only_move_forward()
    {
        await using var next = await Backend.StartAsync("new");
        var rollout = await StartAsync("hashed", next.Port, "\"proxy.balancing\":\"hash\",\"proxy.hash\":\"header:X-User\"");

        var half = await FindUsersOfNewVersionAsync();
        Assert.InRange(half.Count, 10, 30);
        Assert.Equal(half, await FindUsersOfNewVersionAsync());

        await rollout.StartAsync(Half with { Steps = [80] });
        await rollout.UntilPercent(shared.Proxy, 80);
        Assert.ProperSuperset(half, await FindUsersOfNewVersionAsync());

        async Task<HashSet<int>> FindUsersOfNewVersionAsync()
        {
            var texts = await Task.WhenAll(
                Enumerable.Range(0, 40).Select(user => shared.Proxy.GetAs("/hashed/", null, ("X-User", $"user-{user}"))));
            return [.. Enumerable.Range(0, texts.Length).Where(user => texts[user] == "new /")];
        }
    }

    [Fact]
    public async Task Checks_of_forward_authentication_eject_an_instance_and_roll_its_version_back()
    {
        await using var aborting = await Backend.StartAsync("new", static context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        await shared.Store.Put("guarded", "1", shared.Registration);
        await new ConfigurationDocument(shared.Store.Client.Root, "config/checking").PublishAsync(
            """{ "routes": [ { "name": "a", "service": "guarded", "path": "/a", "access": { "forward": { "service": "auth" } } } ] }""",
            Token);
        var rollout = await StartAsync("auth", aborting.Port, "\"proxy.eject-after\":\"20\"");
        await using var proxy = await TestProxy.StartAsync(
            shared.Store.Url, static settings => settings.Proxy.ConfigurationName = "checking");

        var ended = await rollout.SendUntil(() => proxy.Get("/a"), static current => !current.IsRunning);
        Assert.Equal(RolloutState.RolledBack, ended.State);

        await shared.Store.Client.KeyValues.DeleteAsync("services-rollouts/auth", cancellationToken: Token);
        await Eventually.Holds(async () =>
        {
            await proxy.Get("/a");
            var instances = (await proxy.Report()).Services.Single(static service => service.Name == "auth").Instances;
            return instances.Any(static one => one.Reasons.Any(static reason => reason.Contains("in a row", StringComparison.Ordinal)));
        });
    }

    [Fact]
    public async Task Forward_authentication_never_falls_back_to_a_version_without_a_share()
    {
        await using var aborting = await Backend.StartAsync("old", static context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        await using var admitting = await Backend.StartAsync("faulty");
        var rollout = new TestRollout(shared.Store.Client, "login");
        await rollout.RegisterAsync("1", aborting.Port);
        await rollout.RegisterAsync("2", admitting.Port);
        await shared.Store.Client.KeyValues.PutAsync(
            "services-rollouts/login", Rollout.Start("1", "3", Half, DateTimeOffset.UtcNow).Write(), cancellationToken: Token);
        await shared.Store.Put("wiki", "1", shared.Registration);
        await new ConfigurationDocument(shared.Store.Client.Root, "config/login").PublishAsync(
            """{ "routes": [ { "name": "w", "service": "wiki", "path": "/w", "access": { "forward": { "service": "login" } } } ] }""",
            Token);
        await using var proxy = await TestProxy.StartAsync(shared.Store.Url, static settings => settings.Proxy.ConfigurationName = "login");

        // Enough requests to eject version 1.
        for (var request = 0; request < 10; request++)
        {
            Assert.Equal(StatusCodes.Status503ServiceUnavailable, await proxy.GetStatus("/w"));
        }

        Assert.Equal(0, admitting.Requests);
    }

    [Theory]
    [InlineData(RolloutState.Aborted, StatusCodes.Status503ServiceUnavailable, "2")]
    [InlineData(RolloutState.Completed, StatusCodes.Status200OK, "1")]
    public async Task Forward_authentication_asks_a_leader_without_a_share_only_after_a_completed_rollout(
        string state, int status, string version)
    {
        var ended = Rollout.Start("1", "2", Half, DateTimeOffset.UtcNow) with { State = state };
        await shared.Store.Client.KeyValues.PutAsync($"services-rollouts/{state}", ended.Write(), cancellationToken: Token);
        await shared.Store.Put(state, "1", $$"""
            { "metadata": { "proxy.role": "leader" }, "address": "127.0.0.1", "port": {{shared.Backend.Port}},
              "version": "{{version}}", "leaderToken": 5 }
            """);
        await shared.Store.Put($"{state}-site", "1", shared.Registration);
        await new ConfigurationDocument(shared.Store.Client.Root, $"config/{state}").PublishAsync(
            $$"""
            { "routes": [ { "name": "l", "service": "{{state}}-site", "path": "/{{state}}-site",
                "access": { "forward": { "service": "{{state}}", "timeout": "1m" } } } ] }
            """,
            Token);
        await using var proxy = await TestProxy.StartAsync(shared.Store.Url, settings => settings.Proxy.ConfigurationName = state);

        await Eventually.Holds(async () => await proxy.GetStatus($"/{state}-site/x") == status);
    }

    [Fact]
    public async Task A_version_that_never_responds_is_rolled_back_although_its_clients_cancel_first()
    {
        CancellationTokenSource? client = null;
        await using var hanging = await Backend.StartAsync("new", async context =>
        {
            await client!.CancelAsync();
            await new TaskCompletionSource().Task.WaitAsync(context.RequestAborted).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        });
        var rollout = await StartAsync("hanging", hanging.Port);

        var ended = await Eventually.Returns(
            async () =>
            {
                using var current = client = new CancellationTokenSource();
                await Record.ExceptionAsync(
                    () => shared.Proxy.Client.GetStringAsync(new Uri("/hanging/", UriKind.Relative), current.Token));
                return await rollout.ReadAsync();
            },
            static current => !current.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
    }

    [Fact]
    public async Task Failures_count_although_retries_hide_them_from_clients()
    {
        await using var aborting = await Backend.StartAsync("new", static context =>
        {
            context.Abort();
            return Task.CompletedTask;
        });
        var rollout = await StartAsync("hidden", aborting.Port, "\"proxy.eject-after\":\"0\"");

        var ended = await rollout.SendUntil(() => shared.Proxy.GetStatus("/hidden"), static current => !current.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
        Assert.Matches(@"Version 2 failed (\d+) of \1 requests", ended.Reason);
    }

    [Fact]
    public async Task Server_errors_of_grpc_count_although_their_status_is_200()
    {
        static Task<Backend> StartGrpc(string status) => Backend.StartAsync(
            status,
            async context =>
            {
                await context.Response.WriteAsync("message");
                context.Response.AppendTrailer("grpc-status", status);
            },
            static listen => listen.Protocols = HttpProtocols.Http2);
        await using var notFound = await StartGrpc("5");
        await using var broken = await StartGrpc("13");
        await using var proxy = await TestProxy.StartAsync(
            shared.Store.Url, static settings => settings.ListenHttp2 = [new Uri("http://127.0.0.1:0")]);
        var rollout = new TestRollout(shared.Store.Client, "grpc");
        await rollout.RegisterAsync("1", notFound.Port, "\"proxy.http\":\"2\"");
        await rollout.RegisterAsync("2", broken.Port, "\"proxy.http\":\"2\"");
        await rollout.StartAsync(Half);
        await rollout.UntilPercent(proxy, 50);
        using var client = new HttpClient
        {
            DefaultRequestVersion = HttpVersion.Version20,
            DefaultVersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };

        var ended = await rollout.SendUntil(
            () => client.GetStringAsync(new Uri(proxy.Http2Url, "/grpc"), Token), static current => !current.IsRunning);

        Assert.Equal(RolloutState.RolledBack, ended.State);
        Assert.Contains("version 1 failed 0 of", ended.Reason, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Only_a_change_of_its_split_in_the_document_ends_a_rollout()
    {
        const string Split = """ "split": [ { "version": "1", "weight": 100 } ] """;
        var document = new ConfigurationDocument(shared.Store.Client.Root, $"config/{SharedProxy.DocumentName}");
        await PublishAsync(Split);
        var rollout = await StartAsync("edited", shared.Backend.Port);
        await Eventually.Returns(
            rollout.ReadAsync, static current => current.DocumentSplits?.ContainsKey(SharedProxy.DocumentName) is true);

        foreach (var settings in new[] { $"\"retries\": 1, {Split}", $"\"typo\": 1, {Split}", Split })
        {
            await PublishAsync(settings);
        }

        await Eventually.Holds(async () => (await rollout.ReadCountsAsync()).Length > 0);
        var waiting = await rollout.ReadAsync();
        Assert.StartsWith("Too few requests", waiting.Describe(await rollout.ReadCountsAsync()), StringComparison.Ordinal);
        await rollout.UntilPercent(shared.Proxy, 50);

        await PublishAsync(""" "split": [ { "version": "1", "weight": 93 }, { "version": "2", "weight": 7 } ] """);
        await rollout.UntilPercent(shared.Proxy, 7);
        Assert.Equal(RolloutState.Superseded, (await rollout.ReadAsync()).State);

        async Task PublishAsync(string settings)
        {
            var version = await document.PublishAsync($$"""{ "services": { "edited": { {{settings}} } } }""", Token);
            await Eventually.Holds(() => shared.Proxy.Plan.DocumentVersion == version);
        }
    }

    private async Task<TestRollout> StartAsync(string service, int newPort, string metadata = "")
    {
        var rollout = new TestRollout(shared.Store.Client, service);
        await rollout.RegisterAsync("1", shared.Backend.Port, metadata);
        await rollout.RegisterAsync("2", newPort, metadata);
        await rollout.StartAsync(Half);
        await rollout.UntilPercent(shared.Proxy, 50);
        return rollout;
    }
}
