using System.Net;
using Coordination.Client;
using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coordination.Ctl.Tests.Migration;

public sealed class ImportConsulTests
{
    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Services_and_keys_follow_a_running_Consul()
    {
        Dictionary<string, string> responses = new()
        {
            ["/v1/catalog/datacenters"] = """["east"]""",
            ["/v1/catalog/services"] = """{"consul":[],"web":["blue"],"db":[]}""",
            ["/v1/catalog/nodes"] = """[{"Node":"n1","Address":"n1.example"}]""",
            ["/v1/health/service/consul"] = $"[{Entry("n1", "consul", "consul")}]",
            ["/v1/health/service/web"] = $"[{Entry("n1", "web", "w/1")},{Entry("n2", "web", "w2", "critical")},{Entry("n3", "web", "w3")}]",
            ["/v1/health/service/db"] = $"[{Entry("n1", "db", "db")},{Entry("n2", "db", "db")}]",
            ["/v1/kv/"] = """[{"Key":"a","Flags":0,"Value":"MQ=="},{"Key":"leader","Value":null,"Session":"s"}]""",
        };
        await using var consul = await StartConsulAsync(responses);
        await using var target = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled);
        await using var client = new CoordinationClient(target.Url);
        var registry = new ServiceRegistry(client.Root);
        await registry.RegisterForLeaseAsync(new() { Service = "web", Id = "w3", Address = "moved" }, LeaseId.None, Cancelled);
        string[] command = ["import", "consul", $"--from={consul.Urls.Single()}", "--from-token=secret"];

        Assert.Equal(
            """
            Service 1 of 3: consul, instances: 1
            Left out the instance consul of consul: It is a server of Consul.
            Service 2 of 3: web, instances: 3
            Left out the instance w3 of web: It is registered here already.
            Service 3 of 3: db, instances: 2
            Nodes: 1 imported.
            Instances: 4 imported, 2 left out, 0 removed.
            Left out the key leader: a session holds it, and sessions are not imported.
            Keys: 1 imported, 1 left out.
            Not imported: sessions, the definitions of checks, ACLs, prepared queries, and the service mesh.

            """,
            await CtlProgram.Run(target.Url, command));
        Assert.Equal(["n1.example 100", "moved 100"], await ListAsync("web"));
        Assert.Equal(2, (await ListAsync("db")).Length);

        responses["/v1/health/service/web"] = $"[{Entry("n2", "web", "w2")}]";
        Assert.Contains("1 removed", await CtlProgram.Run(target.Url, [.. command, "--services=web"]), StringComparison.Ordinal);
        Assert.Equal(["n2.example 100", "moved 100"], await ListAsync("web"));
        Assert.Equal(2, (await ListAsync("db")).Length);

        // The first machine has moved, and its id is now unique in Consul.
        await client.KeyValues.PutAsync(
            "services/db/db", """{"address":"n1.example","port":80,"consul":{"id":"db","checks":[],"machine":"n1"}}""", null, Cancelled);
        responses["/v1/health/service/db"] = $"[{Entry("n2", "db", "db")}]";
        await CtlProgram.Run(target.Url, [.. command, "--services=db"]);
        Assert.Equal(["n1.example 100", "n2.example 100"], await ListAsync("db"));

        var refused = await CtlProgram.Try(CtlProgram.Path, target.Url, [.. command[..^1], "--from-token=wrong"]);
        Assert.Equal(1, refused.ExitCode);
        Assert.Contains("status 403", refused.Errors, StringComparison.Ordinal);

        async Task<string[]> ListAsync(string service) =>
            [.. (await registry.GetInstancesAsync(service, null, Cancelled)).Select(static one => $"{one.Address} {one.Weight}")];
    }

    [Fact]
    public async Task An_export_replaces_other_values_only_on_request()
    {
        await using var target = await ServerCluster.Start(ServerKind.Coordinator, size: 1, Cancelled);
        await CtlProgram.Run(target.Url, "put", "consul/kv/b", "mine");
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, """[{"key":"a","value":"MQ=="},{"key":"b","value":"?"}]""", Cancelled);
            Assert.Equal(1, (await CtlProgram.Try(CtlProgram.Path, target.Url, ["import", "consul", $"--file={file}"])).ExitCode);
            Assert.Empty(await CtlProgram.Run(target.Url, "get", "consul/kv/a"));

            await File.WriteAllTextAsync(
                file, """[{"key":"a","flags":16210313421097356768,"value":"MQ=="},{"key":"b","flags":0,"value":"Mg=="}]""", Cancelled);
            Assert.Equal(
                "Left out the key b: it has another value here, and --overwrite is not given.\nKeys: 1 imported, 1 left out.\n",
                await CtlProgram.Run(target.Url, "import", "consul", $"--file={file}"));
            await CtlProgram.Run(target.Url, "import", "consul", $"--file={file}", "--overwrite");
            Assert.Equal(
                "1\n{\"flags\":16210313421097356768}\n2\n",
                await CtlProgram.Run(target.Url, "get", "--prefix", "consul/kv/", "--print-value-only"));
        }
        finally
        {
            File.Delete(file);
        }
    }

    /// <summary>Returns an entry of <c>health/service</c> with the fields that Consul's documentation shows.</summary>
    private static string Entry(string node, string service, string id, string status = "passing") => $$$"""
        {"Node":{"Node":"{{{node}}}","Address":"{{{node}}}.example","Meta":{"consul-network-segment":""}},
         "Service":{"ID":"{{{id}}}","Service":"{{{service}}}","Tags":null,"Address":"","Meta":null,"Port":80,"Connect":{},
           "Weights":{"Passing":1,"Warning":1},"Proxy":{"Mode":"","MeshGateway":{},"Expose":{}} },
         "Checks":[{"CheckID":"serfHealth","Name":"Serf Health Status","Status":"{{{status}}}","Definition":{}}]}
        """;

    private static async Task<WebApplication> StartConsulAsync(Dictionary<string, string> responses)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var application = builder.Build();
        application.Run(http =>
        {
            http.Response.StatusCode = http.Request.Headers["X-Consul-Token"] == "secret" ? 200 : 403;
            return http.Response.WriteAsync(responses[http.Request.Path.Value!]);
        });
        await application.StartAsync(Cancelled);
        return application;
    }
}
