using System.Text.Json.Nodes;

namespace Coordination.Ctl.Tests.Sizing;

public sealed class SizeTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Theory]
    [InlineData("--instances=1000 --proxies=10")]
    [InlineData("--instances=10000 --proxies=100")]
    [InlineData("--instances=100000 --proxies=1000")]
    [InlineData("--instances=100000 --proxies=1000 --time-to-live=60s")]
    public async Task The_manual_has_the_estimates_of_the_command(string site)
    {
        var estimates = (await CtlProgram.Run(server.Url, ["size", .. site.Split(' ')])).Trim().Split('\n')
            .Select(static row => row.Split('\t')[1]);

        Assert.Contains(
            $"| `{site}` | {string.Join(" | ", estimates)} |", RepositoryFile.Read("docs/operations/sizing.md"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_running_member_shows_its_limits()
    {
        await CtlProgram.Run(server.Url, "put", "size", "value");
        var rows = JsonNode.Parse(await CtlProgram.Run(server.Url, "size", "-w", "json"))!.AsArray();

        Assert.Equal(["memory", "quota", "disk", "open files"], rows.Select(static row => $"{row!["resource"]}"));
        Assert.Equal(2L << 30, (long)rows[1]!["limit"]!);
        Assert.InRange((long)rows[0]!["used"]!, 1, (long)rows[0]!["limit"]!);
    }

    [Theory]
    [InlineData("--instances=-1", "--instances must be between 0 and 1000000000")]
    [InlineData("--time-to-live=0s", "--time-to-live must be 1s or longer")]
    public async Task An_impossible_site_is_refused(string flag, string reason) =>
        Assert.Equal($"Error: {reason}\n", (await CtlProgram.Try(CtlProgram.Path, server.Url, ["size", flag])).Errors);
}
