using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Samples;

/// <summary>Runs the programs of the guides to services, jobs and queues.</summary>
public sealed class ProgramSampleTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer]
    public async Task The_service_is_registered_with_its_port_until_it_stops(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var program = await SampleProgram.Start(ServiceSamples.Program, servers[kind].Url, client);

        var instances = await Eventually.Returns(
            () => client.Services.GetInstancesAsync("orders", cancellationToken: Cancelled), static found => found.Count == 1);
        var greeting = await program.Http.GetStringAsync(new Uri($"http://{instances[0].Address}:{instances[0].Port}"), Cancelled);
        await program.Stop();

        Assert.Equal("Hello from orders", greeting);
        Assert.Empty(await client.Services.GetInstancesAsync("orders", cancellationToken: Cancelled));
    }

    [Theory, EveryServer]
    public async Task The_job_writes_when_a_run_is_requested(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var program = await SampleProgram.Start(JobSamples.JobProgram, servers[kind].Url, client);

        await client.KeyValues.PutAsync("jobs/invoices/requested", "", cancellationToken: Cancelled);

        Assert.StartsWith("20", await AwaitValue(client, "invoices/last"), StringComparison.Ordinal);
    }

    [Theory, EveryServer]
    public async Task An_enqueued_order_is_shipped(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        await using var program = await SampleProgram.Start(JobSamples.QueueProgram, servers[kind].Url, client);

        using var response = await program.Post("/orders/7");

        Assert.True(response.IsSuccessStatusCode);
        Assert.Equal("yes", await AwaitValue(client, "shipped/7"));
    }

    private static Task<string?> AwaitValue(CoordinationClient client, string key) => Eventually.Returns(
        async () => (await client.KeyValues.GetAsync(key, cancellationToken: Cancelled)).KeyValue?.Value.ToString(),
        static value => value is not null);
}
