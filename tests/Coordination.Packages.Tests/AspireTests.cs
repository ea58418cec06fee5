using Aspire.Hosting;
using Aspire.Hosting.ApplicationModel;
using Aspire.Hosting.Testing;
using Coordination.Aspire.Hosting;
using Coordination.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;

namespace Coordination.Packages.Tests;

/// <summary>Runs an Aspire application that starts the servers from their packages.</summary>
public sealed class AspireTests(Release release)
{
    [Fact]
    [Trait("Tier", "Long")]
    public async Task Application_has_a_coordinator_a_proxy_and_a_client()
    {
        var token = TestContext.Current.CancellationToken;
        var builder = DistributedApplicationTestingBuilder.Create();
        var coordination = builder.AddCoordinator("coordination").WithWorkingDirectory(release.ToolFolder);
        var proxy = builder.AddCoordinationProxy("proxy", coordination).WithWorkingDirectory(release.ToolFolder);
        coordination.Resource.ToolVersion = proxy.Resource.ToolVersion = release.Version;
        await using var application = await builder.BuildAsync(token);
        await application.StartAsync(token);
        await application.ResourceNotifications.WaitForResourceHealthyAsync("proxy", token).WaitAsync(Release.Limit, token);

        var service = Host.CreateApplicationBuilder();
        service.Configuration["ConnectionStrings:coordination"] = await application.GetConnectionStringAsync("coordination", token);
        service.AddCoordinationClient("coordination");
        using var host = service.Build();
        var client = host.Services.GetRequiredService<CoordinationClient>();
        await client.KeyValues.PutAsync("greeting", "hello", cancellationToken: token);
        Assert.Equal("hello", (await client.KeyValues.GetAsync("greeting", cancellationToken: token)).KeyValue!.Value.ToString());

        // Not the first request, which can exceed the check's time limit on a busy machine.
        var health = await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(token);
        Assert.Equal(HealthStatus.Healthy, health.Entries["coordination"].Status);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Proxy_uses_an_existing_cluster()
    {
        var token = TestContext.Current.CancellationToken;
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, 1, token);
        var builder = DistributedApplicationTestingBuilder.Create($"--ConnectionStrings:coordination={server.Url}");
        var coordination = builder.AddCoordinator("coordination");
        builder.AddCoordinationProxy("proxy", coordination).WithWorkingDirectory(release.ToolFolder).Resource.ToolVersion = release.Version;
        coordination.AsExisting();
        await using var application = await builder.BuildAsync(token);
        await application.StartAsync(token);

        // The proxy is ready when it has read the registry.
        await application.ResourceNotifications.WaitForResourceHealthyAsync("proxy", token).WaitAsync(Release.Limit, token);
        Assert.Equal(server.Url, await application.GetConnectionStringAsync("coordination", token));
        Assert.Empty(builder.Resources.OfType<CoordinatorResource>());
    }
}
