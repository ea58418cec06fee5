using System.Collections.Concurrent;
using Coordination.Client.Tests.Servers;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Coordination.Client.Tests.Samples;

/// <summary>Runs alone, because the sample records the traces of the whole process.</summary>
[CollectionDefinition(nameof(ExportSampleTests), DisableParallelization = true)]
[Collection(nameof(ExportSampleTests))]
public sealed class ExportSampleTests(SharedServers servers)
{
    [Fact]
    public async Task A_collector_receives_the_spans_and_metrics_of_a_lock()
    {
        var received = new ConcurrentQueue<string>();
        var web = WebApplication.CreateSlimBuilder(["--urls=http://127.0.0.1:0"]);
        web.Logging.ClearProviders();
        await using var collector = web.Build();
        collector.MapPost("/v1/{signal}", async (HttpRequest request) =>
        {
            using var body = new StreamReader(request.Body);
            received.Enqueue(await body.ReadToEndAsync());
        });
        await collector.StartAsync(TestLimits.Token);
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration["OTEL_EXPORTER_OTLP_ENDPOINT"] = collector.Urls.Single();
        builder.Configuration["OTEL_EXPORTER_OTLP_PROTOCOL"] = "http/protobuf";
        LockSamples.Export(builder);

        // The host exports what is left when it is disposed.
        using (var host = builder.Build())
        {
            await host.StartAsync(TestLimits.Token);
            await (await client.Locks.AcquireAsync("report", cancellationToken: TestLimits.Token)).DisposeAsync();
            await host.StopAsync(TestLimits.Token);
        }

        Assert.All(
            ["wait locks/report", "hold locks/report", "coordination.lock.wait.duration"],
            name => Assert.Contains(received, body => body.Contains(name, StringComparison.Ordinal)));
    }
}
