using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Coordination.Client.Tests.Samples;

public sealed class SampleTests(SharedServers servers)
{
    [Theory, EveryServer(AndGrains = true)]
    public async Task The_samples_work(ServerKind kind)
    {
        await using var client = servers.Connect(kind);

        Assert.Equal("10.0.0.7", await ClientSamples.Register(client));
        Assert.Equal(0, await ClientSamples.Queue(client));
        Assert.Equal(1, await ClientSamples.Configure(client));
        Assert.Equal("green True", await ClientSamples.ReadAndWrite(client));
        Assert.False(await ClientSamples.Session(client));
        Assert.Equal(2, await ClientSamples.Cache(client));
    }

    [Theory, EveryServer]
    [Trait("Tier", "System")]
    public async Task The_samples_for_hosts_work(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration["Coordination:Endpoints:0"] = servers[kind].Url;
        builder.Configuration["Coordination:Namespace"] = client.Root.Prefix.ToString();
        builder.Configuration["urls"] = "http://127.0.0.1:8080";
        builder.Configuration["Registrations:Admin:Address"] = "10.0.0.7";
        var coordination = ClientSamples.Host(builder);
        ClientSamples.HostRegistration(coordination);
        ElectionSamples.AddClass(coordination);
        ClientSamples.Spread(coordination);
        using var host = builder.Build();

        await host.StartAsync(TestLimits.Token);

        var fromStart = new WatchOptions { StartRevision = 1 };
        var written = await FirstAsync(client.Watches.WatchAsync("report", fromStart, TestLimits.Token), static _ => true);
        Assert.Equal("done", written.Events[0].KeyValue.Value.ToString());
        await FirstAsync(client.Watches.WatchAsync("outbox/alice", fromStart, TestLimits.Token), static _ => true);
        var registry = new ServiceRegistry(client.Root);
        await FirstAsync(registry.WatchAsync("orders-admin", cancellationToken: TestLimits.Token), static found => found.Count == 1);

        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(TestLimits.Token);
        Assert.Equal(HealthStatus.Healthy, health.Status);
        await host.StopAsync(TestLimits.Token);
    }

    [Fact]
    public void Every_sample_of_the_document_is_compiled_here()
    {
        var root = FindRepository(new DirectoryInfo(AppContext.BaseDirectory));
        var files = Directory.GetFiles(Path.Combine(root, "tests/Coordination.Client.Tests/Samples"), "*Samples.cs");
        var source = string.Concat(files.Select(File.ReadAllText));
        string[] guides = ["client", "services", "locks", "elections", "leaders", "shards", "jobs-and-queues"];
        var document = string.Concat(guides.Select(guide => File.ReadAllText(Path.Combine(root, $"docs/guides/{guide}.md"))));

        Assert.Equal(
            FindBlocks(source, "// sample\n", "// end\n").Select(Unindent).Order(StringComparer.Ordinal),
            FindBlocks(document, "```csharp\n", "```").Select(RemoveUsings).Order(StringComparer.Ordinal));
    }

    private static async Task<T> FirstAsync<T>(IAsyncEnumerable<T> items, Func<T, bool> condition)
    {
        await foreach (var item in items.WithCancellation(TestLimits.Token))
        {
            if (condition(item))
            {
                return item;
            }
        }

        throw new InvalidOperationException("The items ended.");
    }

    private static IEnumerable<string> FindBlocks(string text, string begin, string end) =>
        text.Split(begin).Skip(1).Select(block => block.Split(end)[0].TrimEnd());

    private static string Unindent(string code)
    {
        var indent = code.Length - code.TrimStart().Length;
        return string.Join('\n', code.Split('\n').Select(line => line.Length > indent ? line[indent..] : ""));
    }

    /// <summary>A whole program begins with its using directives, which cannot be in a method.</summary>
    private static string RemoveUsings(string code) =>
        code.StartsWith("using Coordination.", StringComparison.Ordinal) ? code.Split("\n\n", 2)[1] : code;

    private static string FindRepository(DirectoryInfo folder) => File.Exists(Path.Combine(folder.FullName, "Coordination.sln"))
        ? folder.FullName
        : FindRepository(folder.Parent ?? throw new DirectoryNotFoundException("The tests do not run within the repository."));
}
