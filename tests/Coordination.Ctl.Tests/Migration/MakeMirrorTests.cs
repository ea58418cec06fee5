using System.Diagnostics;

namespace Coordination.Ctl.Tests.Migration;

public sealed class MakeMirrorTests(SharedServer source) : IClassFixture<SharedServer>
{
    private const string User = "root:secret";

    /// <summary>More keys than a transaction of the destination can change.</summary>
    private const int Keys = 200;

    [Fact]
    public async Task Changes_since_a_revision_go_to_a_destination_with_users()
    {
        await using var mirror = new ServerCluster(ServerCommand.Coordinator, size: 1);
        mirror.Start(0);
        await mirror.Serves(0, TestContext.Current.CancellationToken);
        foreach (var command in new[] { $"user add {User}", "user grant-role root root", "auth enable" })
        {
            await CtlProgram.Run(mirror.Urls[0], command.Split(' '));
        }

        // The first key has revision 2.
        await CtlProgram.Run(source.Url, "put", "before", "1");
        await PutManyAsync(0);
        await PutManyAsync(Keys / 2);
        using var mirroring = Process.Start(
            CtlProgram.Path,
            [$"--endpoints={source.Url}", .. CtlProgram.Patience, "make-mirror", "--rev=3", $"--dest-user={User}", mirror.Urls[0]]);
        try
        {
            await HasAsync(Keys);
            await CtlProgram.Run(source.Url, "put", "after", "1");
            await CtlProgram.Run(source.Url, "del", "many/", "--prefix");
            await HasAsync(1);
            Assert.Equal("after\n1\n", await CtlProgram.Run(mirror.Urls[0], $"--user={User}", "get", "", "--prefix"));
        }
        finally
        {
            mirroring.Kill();
        }

        async Task HasAsync(int keys)
        {
            string[] count = [$"--user={User}", "get", "", "--prefix", "--count-only", "-w=fields"];
            while (!(await CtlProgram.Run(mirror.Urls[0], count)).EndsWith($"\"Count\" : {keys}\n", StringComparison.Ordinal))
            {
                Assert.False(mirroring.HasExited, "make-mirror has ended.");
            }
        }
    }

    private async Task PutManyAsync(int first)
    {
        var puts = Enumerable.Range(first, Keys / 2).Select(static number => $"put many/{number} x\n");
        var run = await CtlProgram.Try(CtlProgram.Path, source.Url, ["txn"], $"\n{string.Concat(puts)}\n\n");
        Assert.Equal(0, run.ExitCode);
    }
}
