using System.Text.Json.Nodes;
using Coordination.Client;
using Coordination.Formats;

namespace Coordination.Ctl.Tests.Routes;

/// <summary>Coordination.Proxy.Tests compares the explanations with a real proxy.</summary>
public sealed class RouteCommandTests(SharedServer server) : IClassFixture<SharedServer>
{
    private const string Document = """
        { "accessRules": { "staff": { "networks": "10.0.0.0/8" } },
          "routes": [
            { "name": "api", "service": "orders", "hosts": ["shop.example.org"], "path": "/api", "access": { "rule": "staff" } },
            { "name": "blue", "service": "next", "hosts": ["shop.example.org"], "path": "/api", "headers": { "X-Env": "blue" } },
            { "name": "site", "service": "pages", "hosts": ["shop.example.org"] } ] }
        """;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task A_document_is_explained_and_compared_before_and_after_it_is_published()
    {
        await using var client = new CoordinationClient(server.Url);
        var aborted = Rollout.Start("1", "2", RolloutSettings.Default, DateTimeOffset.UtcNow).Abort(DateTimeOffset.UtcNow);
        await client.KeyValues.PutAsync("services-rollouts/orders", aborted.Write(), cancellationToken: Token);
        foreach (var (id, version, weight) in new[] { ("a", 1, 300), ("b", 1, 100), ("c", 2, 100) })
        {
            var instance = $$"""{"address":"{{id}}.test","version":{{version}},"weight":{{weight}}}""";
            await client.KeyValues.PutAsync($"services/orders/{id}", instance, cancellationToken: Token);
        }

        const string Url = "https://shop.example.org/api/orders/a%2Fb?c=1";
        const string Expected = """
            Route:         document/api, from version 1 of config/proxy
            Access:        needs an address in 10.0.0.0/8
            Forwarded:     to the service orders as /orders/a%2Fb?c=1
            Instances:      75 %  a  http://a.test/
                            25 %  b  http://b.test/
                             0 %  c  http://c.test/  (the rollout gives it no share)
            Other routes:  document/blue: it needs the header X-Env: blue
                           document/site: its path is shorter

            """;
        Assert.Equal(Expected, (await RunAsync("route", "explain", Url, "--file=-")).Output);
        var planned = await RunAsync("config", "proxy", "--publish=-", "--dry-run");
        Assert.Contains("becomes public: shop.example.org/ reaches the service pages as /", planned.Output, StringComparison.Ordinal);
        Assert.Contains("warning: the service 'pages' has no registered instance.", planned.Output, StringComparison.Ordinal);
        Assert.Equal(1, (await RunAsync("route", "explain", Url)).ExitCode);

        var published = await RunAsync("config", "proxy", "--publish=-");

        Assert.Equal(("Version 1 of 'proxy' is in force.\n", planned.Output), (published.Output, published.Errors));
        Assert.Equal(Expected, (await RunAsync("route", "explain", Url)).Output);
        var blue = JsonNode.Parse((await RunAsync("route", "explain", Url, "x-env: blue", "-w", "json")).Output)!;
        Assert.Equal(("document/blue", "503"), ((string?)blue["route"], ((string?)blue["response"])?[..3]));

        await CtlProgram.Try(CtlProgram.Path, server.Url, ["config", "proxy", "--publish=-"], "{}");
        var preview = await RunAsync("config", "proxy", "--rollback=1", "--dry-run");
        Assert.Contains("becomes public: shop.example.org/ reaches the service pages as /", preview.Output, StringComparison.Ordinal);
        var rolledBack = await RunAsync("config", "proxy", "--rollback=1");
        Assert.Equal(("Version 1 of 'proxy' is in force.\n", preview.Output), (rolledBack.Output, rolledBack.Errors));
    }

    [Fact]
    public async Task A_missing_authentication_service_is_explained()
    {
        var explained = await CtlProgram.Try(
            CtlProgram.Path, server.Url, ["route", "explain", "http://wiki.test/w", "--file=-"],
            """{ "routes": [ { "name": "w", "service": "wiki", "path": "/w", "access": { "forward": { "service": "login" } } } ] }""");

        Assert.Contains("503, because no instance of the authentication service login", explained.Output, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("The URL is missing")]
    [InlineData("is not a URL", "ftp://a.test/")]
    [InlineData("is not a header", "/a", "blue")]
    [InlineData("--method needs a method", "/a", "--method=G T")]
    public async Task Wrong_arguments_are_explained(string reason, params string[] arguments) =>
        Assert.Contains(reason, (await RunAsync(["route", "explain", .. arguments])).Errors, StringComparison.Ordinal);

    private Task<ProgramRun> RunAsync(params string[] arguments) => CtlProgram.Try(
        CtlProgram.Path, server.Url, arguments, arguments.Any(static one => one.EndsWith("=-", StringComparison.Ordinal)) ? Document : "");
}
