namespace Coordination.Processes;

/// <summary>Runs the server of Debian's package <c>postgresql</c> on loopback.</summary>
public static class PostgresServer
{
    /// <summary>The text that the server logs when it has started.</summary>
    public const string ReadyLine = "ready to accept connections";

    private const string Versions = "/usr/lib/postgresql";

    private static readonly TimeSpan CommandMax = TimeSpan.FromMinutes(1);

    /// <summary>Returns the folder of the programs; null if they are not installed.</summary>
    public static string? FindPrograms() => Directory.Exists(Versions)
        ? Directory.GetDirectories(Versions).Select(static version => $"{version}/bin")
            .FirstOrDefault(static programs => File.Exists($"{programs}/postgres"))
        : null;

    /// <summary>Creates a database in a folder. Returns how to start its server, and the connection string.</summary>
    public static async Task<(ServerCommand Command, string[] Flags, string Address)> PrepareAsync(
        DirectoryInfo folder, CancellationToken cancellation)
    {
        var programs = FindPrograms() ?? throw new InvalidOperationException("PostgreSQL is missing: run `apt-get install postgresql`.");

        // PostgreSQL refuses to run as root.
        string[] runner = Environment.IsPrivilegedProcess ? ["setpriv", "--reuid=nobody", "--regid=nogroup", "--clear-groups"] : [];
        if (Environment.IsPrivilegedProcess)
        {
            await ProgramRun.Expect("chown", ["nobody", folder.FullName], CommandMax, cancellation);
        }

        var data = Path.Combine(folder.FullName, "data");
        await ProgramRun.Expect(
            "env", ["-C", folder.FullName, .. runner, $"{programs}/initdb", "-D", data, "-U", "locks", "-A", "trust", "--no-sync"],
            CommandMax, cancellation);
        var port = ReservedPorts.Next();
        return (
            new ServerCommand($"{programs}/postgres") { Runner = runner },
            ["-D", data, "-h", "127.0.0.1", "-p", $"{port}", "-k", "", "-N", "200"],
            $"Host=127.0.0.1;Port={port};Username=locks;Database=postgres");
    }
}
