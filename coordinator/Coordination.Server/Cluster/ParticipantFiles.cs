using System.Globalization;
using Coordination.Partitioning.Members;
using Coordination.Replication.Network;
using Coordination.Server.Identity;
using Coordination.Storage.Files;

namespace Coordination.Server.Cluster;

/// <summary>
/// Stores the <see cref="Participants"/> as empty files in the data directory. The log does not say whose votes and acknowledgements were
/// counted, so a restart would forget a member that has not published its client URLs yet. Thread-safe.
/// </summary>
internal sealed partial class ParticipantFiles(DataDirectory directory, ClusterMembers members, ILogger<ParticipantFiles> logger)
{
    private readonly string _folder = Path.Combine(directory.Path, "participants");
    private readonly Lock _gate = new();
    private int _hasWarned;

    /// <summary>Reads the stored members.</summary>
    /// <exception cref="NodeStartException">The folder cannot be read.</exception>
    public Participants Open()
    {
        try
        {
            if (directory.IsNew && Directory.Exists(_folder))
            {
                // The files belong to a log that was deleted, for example to start the whole cluster again with the same ids.
                Directory.Delete(_folder, recursive: true);
            }

            var names = Directory.Exists(_folder) ? RealFileSystem.Instance.List(_folder) : [];
            return new Participants(names.Select(FindMember).OfType<ulong>(), TryStore);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException(
                $"The data directory {directory.Path} cannot be opened: {exception.Message.TrimEnd('.')}.", exception);
        }
    }

    private static ulong? FindMember(string name) =>
        ulong.TryParse(name, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var member) ? member : null;

    private bool TryStore(ulong member)
    {
        try
        {
            lock (_gate)
            {
                var disk = RealFileSystem.Instance;
                disk.CreateDirectory(_folder);
                disk.OpenOrCreate(Path.Combine(_folder, member.ToString("x16", CultureInfo.InvariantCulture))).Dispose();
                disk.SyncDirectory(_folder);
            }

            return true;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The log already knows a member that has published its URLs. A full disk must not separate this member from those.
            if (members.Find(member) is { HasStarted: true })
            {
                return true;
            }

            if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
            {
                LogNotStored(member, _folder, failure.Message);
            }

            return false;
        }
    }

    [LoggerMessage(
        EventId = 5051, Level = LogLevel.Warning,
        Message = "ignoring the votes of the new member {Member:x} until a file can be created in {Folder}: {Reason}")]
    private partial void LogNotStored(ulong member, string folder, string reason);
}
