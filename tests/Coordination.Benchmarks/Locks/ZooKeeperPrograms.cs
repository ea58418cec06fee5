using System.Diagnostics;
using Coordination.Processes;

namespace Coordination.Benchmarks.Locks;

/// <summary>Debian's ZooKeeper, and the callers that use Debian's Curator.</summary>
internal static class ZooKeeperPrograms
{
    private const string Jars = "/usr/share/java";
    private const string Callers = "CuratorCallers";

    private static readonly string ClassPath = string.Join(
        ':',
        ((string[])["zookeeper", "curator-recipes", "curator-framework", "curator-client", "guava", "slf4j-nop"])
            .Select(static name => $"{Jars}/{name}.jar"));

    /// <summary>Installs the packages, and compiles the callers into a folder.</summary>
    public static async Task PrepareAsync(DirectoryInfo folder, CancellationToken cancellation)
    {
        var compiler = await DebianPackage.Require("default-jdk-headless", command: "javac", cancellation);
        await DebianPackage.Require(
            "libcurator-recipes-java", static () => Task.FromResult(File.Exists($"{Jars}/curator-recipes.jar")), cancellation);
        var source = Path.Combine(AppContext.BaseDirectory, "Locks", $"{Callers}.java");
        await ProgramRun.Expect(compiler, ["-cp", ClassPath, "-d", folder.FullName, source], TimeSpan.FromMinutes(2), cancellation);
    }

    /// <summary>Starts a server. As by default, it syncs its log before it responds.</summary>
    /// <param name="folder">The server's data directory.</param>
    /// <param name="id">The number of the server, from 1.</param>
    /// <param name="clientPort">The port for clients.</param>
    /// <param name="peers">The address of each server, with its ports for replication and elections.</param>
    public static ServerProcess StartServer(DirectoryInfo folder, int id, int clientPort, IEnumerable<string> peers)
    {
        var settings = Path.Combine(folder.FullName, "zoo.cfg");
        File.WriteAllText(Path.Combine(folder.FullName, "myid"), $"{id}");
        File.WriteAllLines(
            settings,
            [
                $"dataDir={folder.FullName}", "clientPortAddress=127.0.0.1", $"clientPort={clientPort}", "admin.enableServer=false",
                "tickTime=2000", "initLimit=10", "syncLimit=5", .. peers.Select(static (peer, index) => $"server.{index + 1}={peer}"),
            ]);
        return ServerProcess.Start(
            new ServerCommand("java"), folder, ["-cp", ClassPath, "org.apache.zookeeper.server.quorum.QuorumPeerMain", settings]);
    }

    /// <summary>Returns the command of a process with callers; see <see cref="LockServers.DescribeCallers"/>.</summary>
    public static ProcessStartInfo DescribeCallers(DirectoryInfo folder, string address, bool isOneOfMany) =>
        new("java", [$"-XX:TieredStopAtLevel={(isOneOfMany ? 1 : 4)}", "-cp", $"{ClassPath}:{folder.FullName}", Callers, address]);
}
