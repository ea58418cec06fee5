using System.Runtime.Versioning;
using Microsoft.Extensions.Logging;

namespace Coordination.Client;

/// <summary>
/// Records the sessions of a client in its <see cref="CoordinationClientOptions.SessionDirectory"/>, and revokes those of processes that
/// have ended. Without a usable directory, it does nothing. Thread-safe.
/// </summary>
internal sealed partial class CrashRecovery(string? directory, ILogger logger)
{
    /// <summary>The variable with the default directory.</summary>
    public const string Variable = "COORDINATION_SESSION_DIRECTORY";

    private const int RevocationsAtATime = 32;

    /// <summary>How long the first sessions wait for the revocations, so that their locks are not found held by a dead process.</summary>
    private static readonly TimeSpan StartMax = TimeSpan.FromSeconds(1);

    private readonly TaskCompletionSource _started = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private volatile SessionFile? _file;
    private int _isStarting;

    /// <summary>
    /// Revokes the leases in the files whose processes have ended, and deletes the files. Retries until a server responds. Returns the
    /// number of leases that still existed.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be read.</exception>
    [SupportedOSPlatform("linux")]
    public static async Task<int> RevokeAbandonedAsync(LeaseClient client, string directory, CancellationToken cancellationToken)
    {
        var revoked = 0;
        var options = new ParallelOptions { MaxDegreeOfParallelism = RevocationsAtATime, CancellationToken = cancellationToken };
        foreach (var path in Directory.GetFiles(directory, $"*{SessionFile.Extension}"))
        {
            if (SessionFile.FindAbandoned(path) is { } leases)
            {
                await Parallel.ForEachAsync(leases, options, RevokeAsync).ConfigureAwait(false);
                SessionFile.TryDelete(path);
            }
        }

        return revoked;

        async ValueTask RevokeAsync(LeaseId lease, CancellationToken stop)
        {
            try
            {
                await Retry.UntilAnsweredAsync(token => client.RevokeRepeatablyAsync(lease, RevocationReason.Crashed, token), stop)
                    .ConfigureAwait(false);
                Interlocked.Increment(ref revoked);
            }
            catch (Exception refusal) when (refusal is LeaseNotFoundException or RequestRefusedException)
            {
                // The lease has ended, or belongs to another user and expires.
            }
        }
    }

    /// <summary>Returns whether an exception means that the directory or the system cannot be used.</summary>
    public static bool IsUnusable(Exception failure) => failure is IOException or UnauthorizedAccessException or ArgumentException
        or EntryPointNotFoundException or DllNotFoundException;

    /// <summary>Called before each session. The first call creates the file, and begins to revoke abandoned leases.</summary>
    public Task StartAsync(LeaseClient client, CancellationToken stopping)
    {
        if (string.IsNullOrEmpty(directory) || !OperatingSystem.IsLinux())
        {
            return Task.CompletedTask;
        }

        if (Interlocked.Exchange(ref _isStarting, 1) == 0)
        {
            _ = WaitForRecoveryAsync(RecoverAsync(client, directory, stopping));
        }

        return _started.Task;
    }

    /// <summary>
    /// Returns the id for a new session. A recorded id is random, so that it names no other lease in a restored or different cluster.
    /// </summary>
    public LeaseId CreateId() => _file is null ? LeaseId.None : new LeaseId(Random.Shared.NextInt64(1L << 32, long.MaxValue));

    public void Add(LeaseId lease)
    {
        if (OperatingSystem.IsLinux())
        {
            _file?.Add(lease);
        }
    }

    public void Remove(LeaseId lease)
    {
        if (OperatingSystem.IsLinux())
        {
            _file?.Remove(lease);
        }
    }

    public void Close()
    {
        if (OperatingSystem.IsLinux())
        {
            _file?.Close();
        }
    }

    private async Task WaitForRecoveryAsync(Task recovery)
    {
        await recovery.WaitAsync(StartMax, TimeProvider.System).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _started.SetResult();
    }

    [SupportedOSPlatform("linux")]
    private async Task RecoverAsync(LeaseClient client, string path, CancellationToken stopping)
    {
        try
        {
            path = Path.GetFullPath(path);
            _file = SessionFile.Create(path);
            if (await RevokeAbandonedAsync(client, path, stopping).ConfigureAwait(false) is > 0 and var count)
            {
                LogRevoked(logger, count);
            }
        }
        catch (Exception failure) when (IsUnusable(failure))
        {
            LogUnusable(logger, path, failure.Message);
        }
        catch (Exception end) when (end is CoordinationException or OperationCanceledException or ObjectDisposedException)
        {
            // The client was disposed. The remaining leases expire.
        }
    }

    [LoggerMessage(13, LogLevel.Information, "Revoked {Count} leases of an earlier process, which has ended.")]
    private static partial void LogRevoked(ILogger logger, int count);

    [LoggerMessage(
        14, LogLevel.Warning, "Cannot use the session directory {Directory}; after a crash, leases last for their time to live. {Reason}")]
    private static partial void LogUnusable(ILogger logger, string directory, string reason);
}
