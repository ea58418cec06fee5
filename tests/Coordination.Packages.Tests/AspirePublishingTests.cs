using System.Text.Json.Nodes;
using Aspire.Hosting;
using Aspire.Hosting.Testing;

namespace Coordination.Packages.Tests;

/// <summary>Publishes Aspire applications, and reads the manifest that deployment tools get.</summary>
public sealed class AspirePublishingTests(Release release)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Servers_are_containers_without_paths_or_addresses_of_this_machine()
    {
        var version = string.Empty;
        var resources = await Publish(builder =>
        {
            var coordination = builder.AddCoordinator("coordination").WithDataFolder("data")
                .PublishAsContainer(static container => container.WithImageRegistry("registry.example.org"))
                .WithEnvironment("ETCD_LOG_LEVEL", "warn");
            builder.AddCoordinationProxy("proxy", coordination, port: 80);
            builder.AddContainer("orders", "orders").WithReference(coordination).WaitFor(coordination);
            version = coordination.Resource.ToolVersion;
        });

        AssertJson(
            $$"""
            {
              "type": "container.v0",
              "connectionString": "{coordination.bindings.client.url}",
              "image": "registry.example.org/coordinator:{{version}}",
              "volumes": [{ "name": "coordination-data", "target": "/home/app", "readOnly": false }],
              "env": { "ETCD_ADVERTISE_CLIENT_URLS": "{coordination.bindings.client.url}", "ETCD_LOG_LEVEL": "warn" },
              "bindings": { "client": { "scheme": "http", "protocol": "tcp", "transport": "http2", "targetPort": 2379 } }
            }
            """,
            resources["coordination"]);
        AssertJson(
            $$"""
            {
              "type": "container.v0",
              "image": "coordination-proxy:{{version}}",
              "env": { "COORDINATION_PROXY_COORDINATORS": "{coordination.connectionString}" },
              "bindings": {
                "http": { "scheme": "http", "protocol": "tcp", "transport": "http", "port": 80, "targetPort": 8080 },
                "admin": { "scheme": "http", "protocol": "tcp", "transport": "http", "targetPort": 8081 }
              }
            }
            """,
            resources["proxy"]);
        Assert.Equal("{coordination.connectionString}", (string?)resources["orders"]!["env"]!["ConnectionStrings__coordination"]);
    }

    [Fact]
    public async Task Existing_cluster_is_a_secret_parameter()
    {
        var resources = await Publish(static builder =>
        {
            var coordination = builder.AddCoordinator("coordination").PublishAsExisting();
            builder.AddContainer("orders", "orders").WithReference(coordination).WaitFor(coordination);
        });

        AssertJson(
            """
            {
              "type": "parameter.v0",
              "connectionString": "{coordination.value}",
              "value": "{coordination.inputs.value}",
              "inputs": { "value": { "type": "string", "secret": true } }
            }
            """,
            resources["coordination"]);
        Assert.Equal("{coordination.connectionString}", (string?)resources["orders"]!["env"]!["ConnectionStrings__coordination"]);
    }

    private static void AssertJson(string expected, JsonNode? actual) =>
        Assert.True(JsonNode.DeepEquals(JsonNode.Parse(expected), actual), actual?.ToJsonString());

    private async Task<JsonNode> Publish(Action<IDistributedApplicationBuilder> describe)
    {
        var manifest = Path.Combine(release.Folder, $"manifest-{Guid.NewGuid():n}.json");
        var builder = DistributedApplicationTestingBuilder.Create("--publisher", "manifest", "--output-path", manifest);
        describe(builder);
        await using var application = await builder.BuildAsync(Token);
        await application.RunAsync(Token).WaitAsync(Release.Limit, Token);
        return JsonNode.Parse(await File.ReadAllTextAsync(manifest, Token))!["resources"]!;
    }
}
