namespace Coordination.Ctl.Tests.Overview;

public sealed class ConfigCommandTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("not json", "the whole document: line 1")]
    [InlineData("""{ "routes": [ { "name": "shop", "service": "orders" } ] }""", "route shop: it has no path")]
    [InlineData("""{ "services": { "orders": { "timeout": "5" } } }""", "service orders: timeout '5' is not a duration")]
    public async Task A_document_that_the_proxy_rejects_is_published_only_by_force(string text, string reason)
    {
        var before = await CtlProgram.Run(server.Url, "config");

        foreach (var document in (string[][])[["proxy"], ["edge", "--check-proxy"]])
        {
            var refused = await PublishAsync(text, document);
            Assert.NotEqual(0, refused.ExitCode);
            Assert.Contains(reason, refused.Errors, StringComparison.Ordinal);
        }

        Assert.Equal(before, await CtlProgram.Run(server.Url, "config"));
        Assert.Equal(0, (await PublishAsync(text, "proxy", "--force")).ExitCode);
        Assert.Equal(0, (await PublishAsync(text, "other")).ExitCode);
        Assert.Equal(0, (await PublishAsync("\uFEFF{ \"routes\": [], /* none */ }", "proxy")).ExitCode);
    }

    [Fact]
    public async Task Publishing_access_rules_marks_their_services_in_the_registry()
    {
        const string Text = """{ "routes": [ { "name": "r", "service": "wiki", "path": "/", "access": { "deny": "10.0.0.1" } } ] }""";

        Assert.Equal(0, (await PublishAsync(Text, "proxy")).ExitCode);

        Assert.Contains("wiki", await CtlProgram.Run(server.Url, "get", "services/.protected-proxy"), StringComparison.Ordinal);
    }

    private Task<ProgramRun> PublishAsync(string text, params string[] arguments) =>
        CtlProgram.Try(CtlProgram.Path, server.Url, ["config", .. arguments, "--publish=-"], text);
}
