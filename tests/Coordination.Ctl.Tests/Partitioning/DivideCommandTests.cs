using System.Net.Http.Json;
using System.Text.Json;
using Coordination.Client;

namespace Coordination.Ctl.Tests.Partitioning;

public sealed class DivideCommandTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task A_large_partition_is_divided_only_when_asked_and_joined_when_it_is_small()
    {
        await Run("put", "tenants/big/1", new string('v', 60_000));
        await Run("put", "tenants/small/1", new string('v', 30_000));
        string[] divide = ["partitions", "divide", "tenants/", "--observe=1s", "--max-bytes=70000"];
        const string Proposal = "0\t90 kB\ttenants/big/\ttakes 60 kB\n";

        Assert.Equal(Proposal, await Run(divide));
        Assert.Equal(Proposal, await Run([.. divide, "--apply"]));

        Assert.Contains("\n1\ttenants/big/\tserving\t", await Run("partitions", "--observe=0s"), StringComparison.Ordinal);

        // Partition 1 has no reason to be divided again, and is not small enough to be joined. Partition 2 was not made by dividing.
        await Run("partitions", "create", "tenants/own/");
        Assert.DoesNotMatch("takes|joins", await Run([.. divide, "--join-after=0s"]));
        await Run("put", "tenants/big/1", "small");
        Assert.Contains("1\t18 B\t-\tjoins partition 0 if it stays", await Run([.. divide, "--apply"]), StringComparison.Ordinal);
        Assert.Contains("1\t18 B\t-\tjoins partition 0\n", await Run([.. divide, "--apply", "--join-after=0s"]), StringComparison.Ordinal);

        Assert.Equal("partition 2 joined into partition 0\n", await Run("partitions", "join", "2"));
        Assert.DoesNotContain("tenants/", await Run("partitions", "--observe=0s"), StringComparison.Ordinal);
        Assert.Equal("tenants/big/1\nsmall\n", await Run("get", "tenants/big/1"));
    }

    [Fact]
    public async Task A_busy_partition_is_not_divided_without_members_for_another_set_of_replicas()
    {
        await using var client = new CoordinationClient(new CoordinationClientOptions { Endpoints = { new Uri(server.Url) } });

        // On a busy machine, the writes can miss the observed second.
        var output = await Eventually.Returns(DivideAsync, static text => !text.Contains("No partition is too", StringComparison.Ordinal));

        Assert.Contains("add three members first", output, StringComparison.Ordinal);
        Assert.DoesNotContain("busy/", await Run("partitions", "--observe=0s"), StringComparison.Ordinal);

        async Task<string> DivideAsync()
        {
            var checking = Run("partitions", "divide", "busy/", "--observe=1s", "--max-writes=1", "--apply");
            for (var i = 0; !checking.IsCompleted; i++)
            {
                await client.KeyValues.PutAsync($"busy/{i % 2}/key", "value", cancellationToken: TestContext.Current.CancellationToken);
            }

            return await checking;
        }
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task The_writes_of_six_members_leave_partition_0_for_two_disjoint_sets_of_replicas()
    {
        var token = TestContext.Current.CancellationToken;
        await using var cluster = new ServerCluster(ServerCommand.Coordinator, size: 6);
        await cluster.StartAllSteady(token);
        await using var client = new CoordinationClient(new CoordinationClientOptions { Endpoints = { new Uri(cluster.Url) } });
        var checking = CtlProgram.Run(cluster.Url, "partitions", "divide", "busy/", "--observe=10s", "--max-writes=2", "--apply");
        for (var i = 0; !checking.IsCompleted; i++)
        {
            await client.KeyValues.PutAsync($"busy/{i % 2}/key", "value", cancellationToken: token);
        }

        await checking;
        using var http = new HttpClient();
        var list = await http.GetFromJsonAsync<JsonElement>($"{cluster.Url}/v1/partitions", token);
        var members = list.GetProperty("partitions").EnumerateArray().Skip(1)
            .SelectMany(static partition => partition.GetProperty("replicas").EnumerateArray())
            .Select(static replica => replica.GetProperty("member_name").GetString()).ToList();
        Assert.Equal((6, 6), (members.Count, members.Distinct().Count()));
    }

    [Theory]
    [InlineData("<prefix> is missing: name one whose folders are independent, such as tenants/")]
    [InlineData("the prefix must end with a slash: 'tenants/'", "tenants")]
    [InlineData("--max-bytes and --max-writes must be positive", "tenants/", "--max-writes=0")]
    [InlineData("--observe must be between 1s and 1h", "tenants/", "--observe=0s")]
    public async Task Wrong_argument_is_explained(string explanation, params string[] arguments) => Assert.Equal(
        $"Error: {explanation}\n", (await CtlProgram.Try(CtlProgram.Path, server.Url, ["partitions", "divide", .. arguments])).Errors);

    private Task<string> Run(params string[] arguments) => CtlProgram.Run(server.Url, arguments);
}
