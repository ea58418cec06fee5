using Coordination.Configuration;
using Coordination.DataProtection;
using Coordination.DistributedLock;
using Coordination.Processes;
using Coordination.ServiceDiscovery;
using Medallion.Threading;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.Extensions.Caching.Distributed;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Integrations.Tests;

/// <summary>Runs the sample of <c>docs/guides/integrations.md</c>, and checks that the document has the same code.</summary>
public sealed class SampleTests(Store store) : IClassFixture<Store>
{
    [Fact]
    public async Task Sample_of_the_document_works()
    {
        var endpoint = store.Endpoint;

        await using var client = new CoordinationClient(endpoint);
        await client.KeyValues.PutAsync("sample/config/shop/colour", "green", cancellationToken: TestContext.Current.CancellationToken);
        var builder = WebApplication.CreateBuilder();
        builder.Configuration["Coordination:Endpoints"] = endpoint;
        builder.Configuration["Coordination:Namespace"] = "sample/";

        // sample
        var settings = builder.Configuration.GetSection("Coordination");
        builder.Configuration.AddCoordination(settings, prefix: "config/shop/");
        builder.Services.AddCoordination(settings);

        builder.Services.AddCoordinationServiceDiscovery();
        builder.Services.ConfigureHttpClientDefaults(http => http.AddServiceDiscovery());
        builder.Services.AddDataProtection().PersistKeysToCoordination();
        builder.Services.AddCoordinationCache();
        builder.Services.AddCoordinationDistributedLock();

        // end
        await using var application = builder.Build();
        var locks = application.Services.GetRequiredService<IDistributedLockProvider>();
        await using var held = await locks.AcquireLockAsync("sample", cancellationToken: TestContext.Current.CancellationToken);
        Assert.NotNull(held);
        var cache = application.Services.GetRequiredService<IDistributedCache>();
        await cache.SetStringAsync("greeting", "hello", TestContext.Current.CancellationToken);
        Assert.Equal("hello", await cache.GetStringAsync("greeting", TestContext.Current.CancellationToken));
        Assert.Equal("green", application.Configuration["colour"]);
        Assert.Equal("sample/", application.Services.GetRequiredService<CoordinationClient>().Root.Prefix.ToString());
        AssertSampleIsInDocument("SampleTests.cs");
    }

    [Fact]
    public void Sample_for_web_applications_is_the_one_that_the_tests_run() => AssertSampleIsInDocument("Web/WebInstance.cs");

    private static void AssertSampleIsInDocument(string file)
    {
        var source = RepositoryFile.Read($"tests/Coordination.Integrations.Tests/{file}");
        var lines = source.Split("        // sample\n")[1].Split("        // end\n")[0].Split('\n');
        var sample = string.Join('\n', lines.Select(static line => line.Length > 8 ? line[8..] : string.Empty)).Trim();
        Assert.Contains($"```csharp\n{sample}\n```", RepositoryFile.Read("docs/guides/integrations.md"), StringComparison.Ordinal);
    }
}
