using System.Text;
using Coordination.Replication.Directories;
using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Incarnations;

/// <summary>
/// Advances the <see cref="BootstrapVote"/> of an empty member, and keeps it in a file until the member has a log. One loop calls it; any
/// thread can read <see cref="Vote"/>.
/// </summary>
internal sealed class BootstrapAgreement(StoredIdentity identity, string directory, TimeProvider time)
{
    private const string FileName = "bootstrap-vote";

    /// <summary>The time for a step of the first ballot. Later ballots get multiples, so that slow members finish one, too.</summary>
    private static readonly TimeSpan StepTimeout = TimeSpan.FromSeconds(1);

    private volatile BootstrapVote _vote = Read(directory);
    private long _changed = time.GetTimestamp();

    public BootstrapVote Vote => _vote;

    /// <summary>Deletes the vote. Otherwise members that lose only their logs would choose the same id again.</summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static void DeleteVote(string directory)
    {
        var path = Path.Combine(directory, FileName);
        if (File.Exists(path))
        {
            File.Delete(path);
            RealFileSystem.Instance.SyncDirectory(directory);
        }
    }

    /// <summary>Processes the votes of other members. Returns the incarnation, or null if another round is needed.</summary>
    /// <exception cref="NodeStartException">The directory cannot be written.</exception>
    public Incarnation? TryChoose(IReadOnlyList<BootstrapVote> others)
    {
        var members = identity.Members.Count;
        var position = identity.Members.Count(member => member.Id < identity.MemberId);
        var isOverdue = time.GetElapsedTime(_changed) / StepTimeout > _vote.Promised / (ulong)members;
        var next = _vote.Advance(others, position, members, isOverdue);
        if (next != _vote)
        {
            Write(next);
            (_vote, _changed) = (next, time.GetTimestamp());
        }

        return next.IsChosen(others, members) ? Incarnation.Bootstrap(next.Id) : null;
    }

    private static BootstrapVote Read(string directory)
    {
        var path = Path.Combine(directory, FileName);
        try
        {
            return !File.Exists(path) ? BootstrapVote.None : BootstrapVote.Parse(File.ReadAllText(path))
                ?? throw new NodeStartException($"{path} is damaged. This member has no data yet: delete the file, and start again.");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Unusable(directory, failure);
        }
    }

    private void Write(BootstrapVote vote)
    {
        var (disk, path) = (RealFileSystem.Instance, Path.Combine(directory, FileName));
        try
        {
            using (var file = disk.OpenOrCreate(path + ".tmp"))
            {
                file.Truncate(0);
                file.Write(0, Encoding.UTF8.GetBytes(vote.ToString()));
                file.SyncAll();
            }

            disk.Rename(path + ".tmp", path);
            disk.SyncDirectory(directory);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Unusable(directory, failure);
        }
    }
}
