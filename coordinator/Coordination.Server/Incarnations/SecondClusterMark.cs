using System.Text;
using Coordination.Server.Identity;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Stops a member whose cluster has yielded to another one at the same addresses. A file with the reason blocks later starts. Otherwise
/// the member would serve clients again after a restart, at least while the other cluster is down. Thread-safe.
/// </summary>
internal sealed class SecondClusterMark(DataDirectory directory)
{
    private readonly string _file = Path.Combine(directory.Path, "second-cluster");
    private readonly TaskCompletionSource<Exception> _refusal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes with the reason when this member must stop.</summary>
    public Task<Exception> Refusal => _refusal.Task;

    private string BootstrapReason =>
        $"This member began a second cluster in the empty directory {directory.Path}, while its cluster still runs. Give the --data-dir "
        + $"that it had. If that is lost, remove the member at another endpoint (etcdctl member remove {directory.Identity.MemberId:x}), "
        + "add it again, move this directory away, and start it with the settings that 'member add' prints. To keep the new cluster "
        + $"instead, stop the old members, and delete {_file}.";

    /// <summary>Marks a member that began with an empty directory while its cluster was running.</summary>
    public void SetBootstrapped() => Set(BootstrapReason);

    /// <summary>Marks a member from before a restore, and returns the reason.</summary>
    public NodeStartException SetReplaced(ulong clusterId, string url) => Set(
        $"The data directory {directory.Path} is from before a restore: the restored cluster {clusterId:x} at {url} has rejected this "
        + $"member. {LocalIncarnation.Advice} If the restore was a mistake, stop the restored members, and move their directories away "
        + "instead. Then start one old member with --force-new-cluster --raise-revisions; see 'Undo a restore' in "
        + "docs/operations/backups.md.");

    /// <summary>Removes the mark, after the operator has made this directory the latest incarnation.</summary>
    public void Clear() => File.Delete(_file);

    /// <exception cref="NodeStartException">The directory has the mark.</exception>
    public void Check()
    {
        if (File.Exists(_file))
        {
            throw new NodeStartException(File.ReadAllText(_file) is [_, ..] reason ? reason : BootstrapReason);
        }
    }

    private NodeStartException Set(string reason)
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

        var refusal = new NodeStartException(reason);
        _refusal.TrySetResult(refusal);
        return refusal;
    }
}
