using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Hosting;
using Orleans.Messaging;

namespace Coordination.Orleans.Tests;

/// <summary>Builds the samples of <c>docs/reference/orleans.md</c>, and checks that the document has the same code.</summary>
public sealed partial class DocumentTests(Stores stores)
{
    [Fact]
    public void Silo_keeps_its_data_in_a_store()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Coordination:Endpoints"] = $"{stores[ServerKind.Coordinator]}";

        // sample
        builder.UseOrleans(silo =>
        {
            silo.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
            silo.UseCoordinationClustering();
            silo.AddCoordinationGrainStorageAsDefault();
            silo.AddCoordinationGrainStorage("archive", options => options.Prefix = "archive/");
            silo.UseCoordinationReminders();
            silo.AddCoordinationGrainDirectory("strict");
        });

        // end
        using var host = builder.Build();
        Assert.NotNull(host.Services.GetService<IReminderTable>());
    }

    [Fact]
    public void Client_finds_silos_in_a_store()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Configuration["Coordination:Endpoints"] = $"{stores[ServerKind.Coordinator]}";

        // sample
        builder.UseOrleansClient(client =>
        {
            client.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
            client.UseCoordinationClustering();
        });

        // end
        using var host = builder.Build();
        Assert.NotNull(host.Services.GetService<IGatewayListProvider>());
    }

    [Fact]
    public void Silo_finds_its_cluster_at_seeds()
    {
        var ownAddress = "10.0.0.1";
        var builder = Host.CreateEmptyApplicationBuilder(null);

        // sample
        builder.UseOrleans(silo => silo.UseEmbeddedCoordination(store =>
        {
            store.DataDirectory = "/var/lib/shop";
            store.Address = new Uri($"http://{ownAddress}:2380");
            store.Seeds.Add(new Uri("http://silos.shop.internal:2380"));
        }));

        // end
        using var host = builder.Build();
        Assert.NotNull(host.Services.GetService<CoordinationClient>());
    }

    [Fact]
    public void Client_finds_gateways_at_seeds()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);

        // sample
        builder.UseOrleansClient(client =>
        {
            client.UseEmbeddedCoordinationClustering(store => store.Seeds.Add(new Uri("http://silos.shop.internal:2380")));
            client.AddCoordinationClient();
        });

        // end
        using var host = builder.Build();
        Assert.NotNull(host.Services.GetService<IGatewayListProvider>());
    }

    [Fact]
    public void Silo_stores_its_data_itself()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);

        // sample
        builder.UseOrleans(silo => silo.UseEmbeddedCoordination(store =>
        {
            store.DataDirectory = "/var/lib/shop";
            store.Address = new Uri("http://10.0.0.1:2380");
            store.InitialMembers.Add(new Uri("http://10.0.0.1:2380"));
            store.InitialMembers.Add(new Uri("http://10.0.0.2:2380"));
            store.InitialMembers.Add(new Uri("http://10.0.0.3:2380"));
        }));

        // end
        using var host = builder.Build();
        Assert.NotNull(host.Services.GetService<CoordinationClient>());
    }

    [Fact]
    public void Document_has_the_same_samples()
    {
        var document = RepositoryFile.Read("docs/reference/orleans.md");
        var samples = Sample().Matches(RepositoryFile.Read("tests/Coordination.Orleans.Tests/DocumentTests.cs"));

        Assert.Equal(5, samples.Count);
        Assert.All(samples, sample =>
        {
            var lines = sample.Groups[1].Value.Split('\n').Select(static line => line.Length > 8 ? line[8..] : string.Empty);
            Assert.Contains($"```csharp\n{string.Join('\n', lines).Trim()}\n```", document, StringComparison.Ordinal);
        });
    }

    [GeneratedRegex(@"^ +// sample\n(.*?)^ +// end\n", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex Sample();
}
