using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.StateMachine.Metadata;

namespace Coordination.Server.Trust;

/// <summary>
/// Stores an <see cref="IssuedSetting"/> for each user. Runs on every member from its creation until it is disposed, because the leader
/// can have an earlier release.
/// </summary>
internal sealed partial class SettingKeeper : IAsyncDisposable
{
    public const int WritesMax = 64;

    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly TimeProvider _time;
    private readonly ILogger<SettingKeeper> _logger;
    private readonly BackgroundTask _task;

    public SettingKeeper(PartitionReplica home, ClusterMembers members, TimeProvider time, ILogger<SettingKeeper> logger)
    {
        (_home, _members, _time, _logger) = (home, members, time, logger);
        _task = BackgroundTask.Start("recording connection settings", RunAsync, time, logger);
    }

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        var known = _home.Metadata.Current;
        var members = _members.Read(known);
        IssuedSetting[]? settings = TrustRows.FindAuthority(known) is { } authority && members.Any(static member => member.HasStarted)
            ? [.. IssuedSetting.GetAll(known, authority, members, _time.GetUtcNow())]
            : null;
        if (string.Join(", ", IssuedSetting.FindNewlyStranded(known, settings ?? [])) is [_, ..] users)
        {
            LogStranded(users);
        }

        MetadataWrite[] writes = settings is null ? [] : [.. IssuedSetting.GetWrites(known, settings).Take(WritesMax)];
        if (writes.Length > 0)
        {
            // A failed condition also means that the metadata has changed.
            await _home.Metadata.WriteAsync(writes).WaitAsync(stopping);
        }

        await _home.Metadata.WaitForChangeAsync(known.Version, stopping);
    }

    [LoggerMessage(
        8721, LogLevel.Warning,
        "no address in the original connection settings of these users leads to a member any more: {Users}; give the settings the "
        + "current members, or a DNS name from 'coordctl ca address', before these clients restart")]
    private partial void LogStranded(string users);
}
