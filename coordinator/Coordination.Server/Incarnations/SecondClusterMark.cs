using System.Text;
using Coordination.Partitioning.Members;
using Coordination.Replication.Directories;
using Coordination.Server.Identity;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Stops a member that was removed, or whose cluster was replaced. A file with the reason blocks later starts. Otherwise such members
/// could form their old cluster again while the current one is down. Thread-safe.
/// </summary>
internal sealed class SecondClusterMark(DataDirectory directory)
{
    private const string RemovedReason = "removed";
    private const string LeftReason = "left";

    private readonly Lock _lock = new();
    private readonly string _file = Path.Combine(directory.Path, DataFolders.SecondCluster);
    private readonly TaskCompletionSource<Exception> _refusal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes with the reason when this member must stop.</summary>
    public Task<Exception> Refusal => _refusal.Task;

    private string UnknownReason =>
        $"The file {_file} shows that this member was removed, or that another cluster has replaced its own. The log of its last run has "
        + "the reason. Move the directory away, and add the member again.";

    private string BootstrapReason =>
        $"This member began a second cluster in the empty directory {directory.Path}, while its cluster still runs. Give the --data-dir "
        + $"that it had. If that is lost, remove the member at another endpoint (etcdctl member remove {directory.Identity.MemberId:x}), "
        + "add it again, move this directory away, and start it with the settings that 'member add' prints. To keep the new cluster "
        + $"instead, stop the old members, and delete {_file}.";

    /// <summary>Marks a member that began with an empty directory while its cluster was running.</summary>
    public void SetBootstrapped() => Set(BootstrapReason);

    /// <summary>Marks a member from before a restore, and returns the reason.</summary>
    public Exception SetReplaced(ulong clusterId, string url) => Set(
        $"The data directory {directory.Path} is from before a restore: the restored cluster {clusterId:x} at {url} has rejected this "
        + $"member. {LocalIncarnation.Advice} If the restore was a mistake, stop the restored members, and move their directories away "
        + "instead. Then start one old member with --force-new-cluster --raise-revisions; see 'Undo a restore' in "
        + "docs/operations/backups.md.");

    /// <summary>Marks a removed member, and returns the reason. <c>--force-new-cluster</c> can remove a majority.</summary>
    public Exception SetRemoved() => Set(RemovedReason);

    /// <summary>Marks a member whose own data say that it was removed. Its id is never used again.</summary>
    public void SetLeft() => Set(LeftReason);

    /// <summary>Refuses <c>--force-new-cluster</c> for a member that has left, before the takeover changes its log.</summary>
    public void CheckTakeover()
    {
        if (File.Exists(_file) && File.ReadAllText(_file) == LeftReason)
        {
            throw new NodeStartException(
                "This member was removed from its cluster. Use --force-new-cluster on another member, or restore a backup.");
        }
    }

    /// <summary>Removes the mark, after the operator has made this directory the latest incarnation.</summary>
    public void Clear() => File.Delete(_file);

    /// <summary>Throws the reason if the directory has the mark, and still has the data that were marked.</summary>
    public void Check()
    {
        if (directory.IsNew)
        {
            Clear();
        }
        else if (File.Exists(_file))
        {
            // The file is empty if the disk was full.
            throw Describe(File.ReadAllText(_file) is [_, ..] reason ? reason : UnknownReason);
        }
    }

    private static Exception Describe(string reason) =>
        reason is RemovedReason or LeftReason ? new MemberRemovedException() : new NodeStartException(reason);

    private Exception Set(string reason)
    {
        var refusal = Describe(reason);
        lock (_lock)
        {
            // The process can end at any time after the first reason, which must stay whole.
            if (!Refusal.IsCompleted)
            {
                WriteLocked(reason);
                _refusal.SetResult(refusal);
            }
        }

        return refusal;
    }

    private void WriteLocked(string reason)
    {
        try
        {
            using var file = File.Create(_file);
            file.Write(Encoding.UTF8.GetBytes(reason));
            file.Flush(flushToDisk: true);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next contact with the other cluster then stops the member again.
        }
    }
}
