using System.Runtime.Versioning;
using Coordination.Client;

namespace Coordination.Ctl.Running;

/// <summary>
/// The directory in which the .NET clients of a program record their sessions. When the program has ended, their locks, leaderships and
/// registrations end with it. A process that has survived keeps its file locked, and so keeps its leases.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramSessions : IDisposable
{
    /// <summary>During an outage the leases are left to expire, so that coordctl still ends promptly.</summary>
    private static readonly TimeSpan RevokeMax = TimeSpan.FromSeconds(3);

    private readonly DirectoryInfo? _temporary;

    public ProgramSessions()
    {
        try
        {
            Path = Environment.GetEnvironmentVariable(CrashRecovery.Variable)
                ?? (_temporary = Directory.CreateTempSubdirectory("coordctl-")).FullName;
        }
        catch (Exception failure) when (CrashRecovery.IsUnusable(failure))
        {
            // The file system is read-only, as in many containers.
            Path = "";
        }
    }

    /// <summary>Gets the directory; empty for none.</summary>
    public string Path { get; }

    /// <summary>Revokes the leases of the processes that have ended.</summary>
    public async Task EndAsync(CoordinationClient client, RunLog log)
    {
        using var limit = new CancellationTokenSource(RevokeMax);
        try
        {
            if (Directory.Exists(Path) && await CrashRecovery.RevokeAbandonedAsync(client.Leases, Path, limit.Token) is > 0 and var count)
            {
                log.Write($"revoked {count} leases that the program has left behind");
            }
        }
        catch (Exception failure) when (failure is CoordinationException or OperationCanceledException || CrashRecovery.IsUnusable(failure))
        {
            log.Write($"cannot revoke the leases of the program; they expire. {failure.Message}");
        }
    }

    public void Dispose()
    {
        try
        {
            _temporary?.Delete(recursive: true);
        }
        catch (Exception failure) when (CrashRecovery.IsUnusable(failure))
        {
            // A cleaner of temporary files was faster.
        }
    }
}
