using System.Diagnostics;
using System.Text.Json.Nodes;
using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>The installed packages in the situations of their languages: signals, forks, asyncio, module systems and frameworks.</summary>
[Trait("Tier", "System")]
public sealed class IdiomTests(LanguageCluster cluster) : IClassFixture<LanguageCluster>
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private string Endpoints => string.Join(',', cluster.Servers.Urls);

    [Theory, InlineData("sigterm"), InlineData("unreleased"), InlineData("loss"), InlineData("leader"), InlineData("cancellations")]
    [InlineData("input"), InlineData("sizes"), InlineData("tracked"), InlineData("untracked"), InlineData("exit"), InlineData("resigned")]
    [InlineData("timeouts"), InlineData("holder"), InlineData("balanced"), InlineData("reasons"), InlineData("nested")]
    [InlineData("confirmed"), InlineData("leftovers")]
    public async Task A_case_passes_in_both_languages(string name)
    {
        Assert.Equal("", (await ClientPackages.RunAsync("node", "idioms.mjs", name, Endpoints)).Errors);
        await A_case_passes_in_Python(name);
    }

    [Theory, InlineData("fork"), InlineData("asyncio"), InlineData("threads"), InlineData("collected"), InlineData("frozen")]
    [InlineData("unawaited"), InlineData("subtask"), InlineData("uwsgi"), InlineData("shutdown"), InlineData("swallowed")]
    [InlineData("batch"), InlineData("tasks"), InlineData("join"), InlineData("restarted"), InlineData("abandoned"), InlineData("own")]
    [InlineData("late"), InlineData("pending"), InlineData("reraised"), InlineData("restart"), InlineData("autospec")]
    [InlineData("paused"), InlineData("parts")]
    public async Task A_case_passes_in_Python(string name)
    {
        await ClientPackages.RequireModulesAsync("anyio", "gevent", "uvloop");
        var run = await ClientPackages.RunAsync(ClientPackages.Python, "idioms.py", name, Endpoints);

        Assert.True(run.Errors.Length == 0, run.Errors);
    }

    [Theory, InlineData("resumed"), InlineData("unscoped"), InlineData("executables"), InlineData("requests"), InlineData("silence")]
    public async Task A_case_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "idioms.mjs", name, Endpoints)).Errors);

    [Theory, InlineData("cancelled"), InlineData("options"), InlineData("bystanders"), InlineData("shells"), InlineData("unreferenced")]
    [InlineData("successors"), InlineData("interrupted"), InlineData("block"), InlineData("plain"), InlineData("synchronous")]
    [InlineData("abandoned"), InlineData("spared"), InlineData("graceful"), InlineData("wrapped"), InlineData("background")]
    [InlineData("siblings")]
    public async Task A_case_with_child_processes_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "children.mjs", name, Endpoints)).Errors);

    [Theory, InlineData("pool"), InlineData("forks"), InlineData("thread"), InlineData("environment"), InlineData("blocked")]
    [InlineData("queued"), InlineData("steps"), InlineData("late"), InlineData("opaque")]
    [InlineData("orphaned"), InlineData("lazy"), InlineData("recorded"), InlineData("pipeline")]
    public async Task A_case_with_a_pool_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "pools.mjs", name, Endpoints)).Errors);

    [Theory, InlineData("branches"), InlineData("deposed"), InlineData("margin"), InlineData("retried"), InlineData("deployed")]
    [InlineData("shared"), InlineData("tunnel"), InlineData("permissions"), InlineData("stragglers"), InlineData("tolerated")]
    [InlineData("group"), InlineData("signalled")]
    public async Task A_case_with_the_end_of_work_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "endings.mjs", name, Endpoints)).Errors);

    [Theory, InlineData("long"), InlineData("loop"), InlineData("dropped"), InlineData("removed"), InlineData("abandoned")]
    [InlineData("hung"), InlineData("queued"), InlineData("interrupted"), InlineData("replaced"), InlineData("slow")]
    [InlineData("permissions"), InlineData("waiting")]
    public async Task A_case_with_a_blocking_command_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "blocking.mjs", name, Endpoints)).Errors);

    [Fact]
    public Task Commands_end_before_the_next_holder_starts_in_Node() => A_case_with_the_guard_passes_in_Node("expiry");

    [Theory, InlineData("renewed"), InlineData("stubborn"), InlineData("trapped"), InlineData("once")]
    [InlineData("survivors"), InlineData("starting"), InlineData("crash"), InlineData("replaced"), InlineData("inside")]
    [InlineData("crowd"), InlineData("order"), InlineData("leftovers"), InlineData("zombie")]
    [InlineData("reused"), InlineData("emptied"), InlineData("unrelated"), InlineData("early"), InlineData("dying")]
    public async Task A_case_with_the_guard_passes_in_Node(string name) =>
        Assert.Equal("", (await ClientPackages.RunAsync("node", "guard.mjs", name, Endpoints)).Errors);

    [Theory, InlineData("commonjs"), InlineData("node16"), InlineData("nodenext")]
    public async Task TypeScript_compiles_and_loads_the_package(string setting)
    {
        await ClientPackages.PrepareFrameworksAsync();

        await ClientPackages.RunAsync(
            "node", "../node_modules/.bin/tsc", "--strict", "--target", "es2020", "--types", "node", "--module", setting, "typed.ts");

        Assert.Equal("true\n", (await ClientPackages.RunAsync("node", "typed.js", Endpoints)).Output);
    }

    [Fact]
    public async Task Gevent_sees_no_event_loop_and_a_fork_renews_nothing()
    {
        await ClientPackages.RequireModulesAsync("gevent");

        var run = await ClientPackages.RunAsync(ClientPackages.Python, "greenlets.py", Endpoints);

        Assert.True(run is { Output: "acquired\n", Errors: "" }, run.Errors);
    }

    [Fact]
    public async Task An_ESM_bundle_loads_the_package()
    {
        await ClientPackages.PrepareFrameworksAsync();

        await ClientPackages.RunAsync(
            "npx", "--no", "--", "esbuild", "idioms.mjs", "--bundle", "--platform=node", "--format=esm", "--outfile=bundle.mjs");

        Assert.Equal("", (await ClientPackages.RunAsync("node", "bundle.mjs", "loss", Endpoints)).Errors);
    }

    [Fact]
    public async Task Jest_loads_the_package_and_exits()
    {
        await ClientPackages.PrepareFrameworksAsync();

        var run = await ClientPackages.RunAsync("env", $"COORDINATION_ENDPOINTS={Endpoints}", "../node_modules/.bin/jest");

        Assert.Contains("1 passed", run.Errors, StringComparison.Ordinal);
    }

    /// <summary>gunicorn replaces a worker after two requests. The report of a proxy keeps the instance draining.</summary>
    [Theory]
    [InlineData("node", "express-app.mjs")]
    [InlineData(ClientPackages.Python, "fastapi_app.py")]
    [InlineData(ClientPackages.Python, "-m gunicorn -c python:gunicorn_app --max-requests 2 gunicorn_app:app")]
    public async Task An_example_leads_and_serves_until_it_has_drained(string program, string arguments)
    {
        await Task.WhenAll(ClientPackages.PrepareFrameworksAsync(), ClientPackages.RequireModulesAsync("fastapi", "uvicorn", "gunicorn"));
        var (port, registry) = (ReservedPorts.Next(), new ServiceRegistry(cluster.Client.Root));
        var election = new Election(cluster.Client.Root, "elections/payments");
        using var http = new HttpClient { BaseAddress = new Uri($"http://127.0.0.1:{port}") };
        using var process = Process.Start(new ProcessStartInfo(program, arguments)
        {
            WorkingDirectory = ClientPackages.Folder,
            Environment = { ["PORT"] = $"{port}", ["COORDINATION_ENDPOINTS"] = Endpoints },
            RedirectStandardOutput = true,
            RedirectStandardError = true,
        })!;
        var errors = process.StandardError.ReadToEndAsync(Cancelled);
        try
        {
            var leader = (await Eventually.Returns(ReadAsync, static all => all is [{ LeaderToken: not null }]))[0];
            await Task.WhenAll(Enumerable.Range(0, 6).Select(_ => PayAsync()));
            Assert.Equal(port, (int)JsonNode.Parse(await http.GetStringAsync(new Uri("peer", UriKind.Relative), Cancelled))!["port"]!);
            Assert.Equal(leader.LeaderToken, (await election.FindLeaderAsync(Cancelled))?.FencingToken);

            await ReportAsync($"\"payments/{leader.Id}\"");
            Signal.Send(process.Id, Signal.Terminate);
            await Eventually.Returns(ReadAsync, static all => all.Count == 0);
            await PayAsync();
            await ReportAsync("");

            await process.WaitForExitAsync(Cancelled).WaitAsync(TimeSpan.FromMinutes(1), Cancelled);
            Assert.True(process.ExitCode == 0 && !(await errors).Contains("Traceback", StringComparison.Ordinal), await errors);
            Assert.Null(await election.FindLeaderAsync(Cancelled));
        }
        finally
        {
            process.Kill(entireProcessTree: true);
        }

        Task<IReadOnlyList<ServiceInstance>> ReadAsync() => registry.GetInstancesAsync("payments", InstanceFilter.All, Cancelled);

        Task ReportAsync(string listed) =>
            cluster.Client.KeyValues.PutAsync("services-proxies-draining/a", $$"""{"instances":[{{listed}}]}""", null, Cancelled);

        async Task PayAsync() =>
            (await http.PostAsync(new Uri("pay/7", UriKind.Relative), null, Cancelled)).EnsureSuccessStatusCode().Dispose();
    }
}
