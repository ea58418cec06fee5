using Coordination.Server.Identity;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Stops a member that bootstrapped a new cluster while its original cluster is still running. A marker file blocks later starts.
/// Otherwise the member would serve clients after each restart, until the next <see cref="MemberClaim"/> arrives. Thread-safe.
/// </summary>
internal sealed class SecondClusterMark(DataDirectory directory)
{
    private readonly string _file = Path.Combine(directory.Path, "second-cluster");
    private readonly TaskCompletionSource<Exception> _refusal = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes with the reason when this member must stop.</summary>
    public Task<Exception> Refusal => _refusal.Task;

    public void Set()
    {
        try
        {
            File.WriteAllBytes(_file, []);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The next claim then stops the member again.
        }

        _refusal.TrySetResult(Describe());
    }

    /// <exception cref="NodeStartException">The directory has the mark.</exception>
    public void Check()
    {
        if (File.Exists(_file))
        {
            throw Describe();
        }
    }

    private NodeStartException Describe() => new(
        $"This member began a second cluster in the empty directory {directory.Path}, while its cluster still runs. Give the --data-dir "
        + $"that it had. If that is lost, remove the member at another endpoint (etcdctl member remove {directory.Identity.MemberId:x}), "
        + "add it again, move this directory away, and start it with the settings that 'member add' prints. To keep the new cluster "
        + $"instead, stop the old members, and delete {_file}.");
}
