using System.Diagnostics;

namespace Coordination.Ctl.Tests.Migration;

public sealed class MigrateTests
{
    private static readonly TimeSpan MigrationMax = TimeSpan.FromMinutes(2);

    [Fact]
    [Trait("Tier", "Long")]
    public async Task An_old_cluster_that_does_not_respond_is_reported_with_its_flag()
    {
        var nobody = $"http://127.0.0.1:{LoopbackPorts.Find().Client}";

        var run = await CtlProgram.Try(CtlProgram.Path, nobody, ["migrate", $"--from={nobody}", "--data-dir=unused"]);

        Assert.Contains("Check --from", run.Errors, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Etcd_moves_with_its_revisions_and_later_changes()
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(TestContext.Current.CancellationToken);
        limit.CancelAfter(MigrationMax);
        var etcd = await DebianPackage.Require("etcd-server", command: "etcd", limit.Token);
        await using var source = new ServerCluster(new ServerCommand(etcd), size: 1);
        source.Start(0);
        await source.Serves(0, limit.Token);
        await CtlProgram.Run(source.Urls[0], "put", "a", "1");
        await CtlProgram.Run(source.Urls[0], "put", "a", "2");
        var folder = Directory.CreateTempSubdirectory("migration-");
        var ports = LoopbackPorts.Find();
        var target = $"http://127.0.0.1:{ports.Client}";
        using var migration = Start(source.Urls[0], target, $"http://127.0.0.1:{ports.Peer}", folder);
        try
        {
            await ReadUntil(migration, "Start the new cluster", limit.Token);
            await CtlProgram.Run(source.Urls[0], "put", "b", "3");
            await using var server = ServerProcess.Start(ServerCommand.Coordinator, ports, folder, []);

            await ReadUntil(migration, "verified by hash", limit.Token);
            await migration.WaitForExitAsync(limit.Token);

            Assert.Equal(0, migration.ExitCode);
            Assert.Equal(await ReadKeys(source.Urls[0]), await ReadKeys(target));
        }
        finally
        {
            migration.Kill(entireProcessTree: true);
            folder.Delete(recursive: true);
        }
    }

    private static Process Start(string source, string target, string peer, DirectoryInfo folder) => Process.Start(
        new ProcessStartInfo(
            CtlProgram.Path,
            [
                "migrate", $"--from={source}", $"--endpoints={target}", $"--data-dir={Path.Combine(folder.FullName, "data")}",
                $"--initial-cluster=default={peer}", $"--initial-advertise-peer-urls={peer}", "--once",
            ])
        {
            RedirectStandardOutput = true,
        })!;

    private static async Task ReadUntil(Process program, string text, CancellationToken cancellationToken)
    {
        while (await program.StandardOutput.ReadLineAsync(cancellationToken) is { } line)
        {
            if (line.Contains(text, StringComparison.Ordinal))
            {
                return;
            }
        }

        Assert.Fail($"The command ended without '{text}'.");
    }

    /// <summary>Returns the keys with their revisions, without the header of the response.</summary>
    private static async Task<string> ReadKeys(string endpoint)
    {
        var output = await CtlProgram.Run(endpoint, "get", "", "--prefix", "-w=fields");
        return output[output.IndexOf("\"Key\"", StringComparison.Ordinal)..];
    }
}
