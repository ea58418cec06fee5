using System.Diagnostics;

namespace Coordination.Benchmarks.Load.Servers;

/// <summary>
/// A server program that is started for every session, as a cluster of processes on loopback. The program must accept etcd's options,
/// so that the same command line starts etcd and the coordinator.
/// </summary>
internal sealed class LaunchedTarget(string name, string program, int nodes, string dataDirectory, ServerSecurity security) : IServerTarget
{
    private static readonly TimeSpan VersionLimit = TimeSpan.FromSeconds(10);

    private string? _version;

    public string Name => name;

    public string Version => _version ??= ReadVersion();

    public IServerSession Open(CancellationToken cancellation) => Launch(cancellation);

    /// <summary>Like <see cref="Open"/>, but returns the type with the additional operations of a started cluster.</summary>
    public LaunchedCluster Launch(CancellationToken cancellation)
    {
        var cluster = new LaunchedCluster(name, program, nodes, dataDirectory, security);
        try
        {
            cluster.Start(cancellation);
            cluster.Access.CreateUsers(cluster.Endpoints[0], cancellation);
            return cluster;
        }
        catch
        {
            cluster.Dispose();
            throw;
        }
    }

    private string ReadVersion()
    {
        try
        {
            using var process = Process.Start(new ProcessStartInfo(program, ["--version"]) { RedirectStandardOutput = true })
                ?? throw new LoadException($"cannot start {program}.");
            if (!process.WaitForExit(VersionLimit))
            {
                process.Kill();
                throw new LoadException($"{program} --version does not end.");
            }

            // The coordinator first prints the etcd version whose API it serves, and then its own version.
            var lines = process.StandardOutput.ReadToEnd().Split('\n', StringSplitOptions.TrimEntries);
            return lines.FirstOrDefault(static line => line.StartsWith("coordinator ", StringComparison.Ordinal)) ?? lines[0];
        }
        catch (System.ComponentModel.Win32Exception missing)
        {
            throw new LoadException($"cannot start {program}: {missing.Message}", missing);
        }
    }
}
