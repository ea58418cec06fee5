using Coordination.Partitioning.Members;
using Coordination.Replication;

namespace Coordination.Server.Identity;

/// <summary>
/// Copies the <see cref="ClusterFormat"/> to the identity file. An earlier release then refuses the directory, instead of reporting newer
/// data as damage. Runs from its creation until it is disposed.
/// </summary>
internal sealed partial class FormatKeeper : IAsyncDisposable
{
    private static readonly TimeSpan DiskPause = TimeSpan.FromSeconds(30);

    private readonly DataDirectory _directory;
    private readonly PartitionReplica _home;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly BackgroundTask _task;

    public FormatKeeper(DataDirectory directory, PartitionReplica home, TimeProvider time, ILogger<FormatKeeper> logger)
    {
        (_directory, _home, _time, _logger) = (directory, home, time, logger);
        TryCopy();
        _task = BackgroundTask.Start("following the cluster's format", RunAsync, time, logger);
    }

    /// <summary>Refuses the format of a later release.</summary>
    /// <exception cref="NodeStartException">This release lacks the features.</exception>
    public static void Check(ulong? format)
    {
        if (format > ClusterMembers.Latest)
        {
            throw new NodeStartException(
                $"This is release {ProductVersion.Release}, and a later one has created the cluster, or finalized its upgrade. The data "
                + "are intact. Start the later release. To go back, restore a backup with this one.");
        }
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var version = _home.Metadata.Current.Version;
        await (TryCopy() ? _home.Metadata.WaitForChangeAsync(version, stopping) : Task.Delay(DiskPause, _time, stopping));
    }

    /// <summary>A member with a full disk must still start and run.</summary>
    private bool TryCopy()
    {
        try
        {
            if (ClusterFormat.Find(_home.Metadata.Current) is { } format and > ClusterFormat.First && format > _directory.Identity.Features)
            {
                _directory.Store(_directory.Identity with { Features = format });
            }

            return true;
        }
        catch (NodeStartException failure)
        {
            LogNotCopied(failure.GetBaseException().Message);
            return false;
        }
    }

    [LoggerMessage(5390, LogLevel.Warning, "could not record the cluster's format in the data directory ({Reason}); retrying")]
    private partial void LogNotCopied(string reason);
}
