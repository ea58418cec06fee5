namespace Coordination.Ctl.Tests.Partitioning;

public sealed class PartitionCommandTests(SharedServer server) : IClassFixture<SharedServer>
{
    [Fact]
    public async Task Partition_is_created_changed_and_dropped()
    {
        Assert.Equal("partition 1 created\n", await Run("partitions", "create", "orders/"));
        await Run("put", "orders/1", "v");
        var row = (await Run("partitions")).Split('\n')[1].Split('\t');
        Assert.Equal(["1", "orders/", "serving"], row[..3]);
        Assert.Equal(("1", "0"), (row[8], row[10]));

        Assert.Equal($"{row[3]} leads partition 1\n", await Run("partitions", "move-leader", "1", row[3]));
        Assert.Matches("^compacted revision [0-9]+ of partition 1\n$", await Run("partitions", "compact", "1"));
        Assert.Equal("Error: coordination: partition 1 is not empty: it has 1 key\n", await Fail("partitions", "drop", "1"));
        await Run("del", "orders/1");
        Assert.Equal("partition 1 dropped\n", await Run("partitions", "drop", "1"));
        Assert.Equal("Error: coordination: there is no partition 1\n", await Fail("partitions", "compact", "1"));
    }

    [Fact]
    public async Task The_list_shows_the_size_and_the_writes()
    {
        string[] row;
        do
        {
            // On a busy machine, no put may end while the command counts.
            var listing = Run("partitions");
            while (!listing.IsCompleted)
            {
                await Run("put", "busy", "v");
            }

            row = (await listing).Split('\n')[0].Split('\t');
        }
        while (row[10] == "0");

        Assert.Matches("^1 [0-9.]+ [kM]?B [0-9]+$", string.Join(' ', row[8..]));
        Assert.EndsWith("B\t-", (await Run("partitions", "--observe=0s")).Split('\n')[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("<prefix> is missing", "create")]
    [InlineData("<to> is missing", "move-replica", "1", "n1")]
    [InlineData("a partition cannot have -1 replicas", "create", "a/", "--replicas=-1")]
    [InlineData("'a/' is not the number of a partition; 'coordctl partitions' shows them", "drop", "a/")]
    [InlineData("there is no member 'n7'; 'coordctl members' shows them", "move-leader", "0", "n7")]
    [InlineData("'new' is not a revision", "compact", "0", "new")]
    public async Task Wrong_argument_is_explained(string explanation, params string[] arguments) =>
        Assert.Equal($"Error: {explanation}\n", await Fail(["partitions", .. arguments]));

    private Task<string> Run(params string[] arguments) => CtlProgram.Run(server.Url, arguments);

    private async Task<string> Fail(params string[] arguments)
    {
        var run = await CtlProgram.Try(CtlProgram.Path, server.Url, arguments);
        Assert.NotEqual(0, run.ExitCode);
        return run.Errors;
    }
}
