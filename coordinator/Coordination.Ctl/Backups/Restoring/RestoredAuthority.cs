using System.Text;
using Coordination.Ctl.Backups.Files;
using Coordination.Ctl.CommandLine;
using Coordination.Protocol.V1;
using Coordination.Storage.Files;
using Google.Protobuf;

namespace Coordination.Ctl.Backups.Restoring;

/// <summary>
/// Gives a restored member the newest saved CA of its cluster, also for an earlier state. Clients may trust only that CA, and an earlier
/// one may have been rotated because its key was stolen.
/// </summary>
internal static class RestoredAuthority
{
    public static readonly Flag NewAuthority = Flag.Switch("new-ca", "leave out the built-in CA and the cluster's address, as for a copy");

    /// <summary>Returns the CA for a backup; null if the place has none.</summary>
    /// <exception cref="CommandException">No file with a CA can be read.</exception>
    public static async Task<ExportAuthorityResponse?> FindAsync(BackupArchive archive, DateTime backup)
    {
        var candidates = archive.IsEncrypted ? await ListCandidatesAsync(archive, backup) : [];
        foreach (var candidate in candidates.OrderDescending())
        {
            try
            {
                return await AuthorityFile.ReadAsync(archive, candidate, CancellationToken.None);
            }
            catch (Exception failure) when (failure is CommandException or IOException)
            {
                await Console.Error.WriteLineAsync($"warning: {failure.Message} An earlier backup can have an outdated CA.");
            }
        }

        return candidates.Count == 0 ? null : throw new CommandException(
            ExitCode.Error, "The CA cannot be restored. Choose an earlier backup with --at, or add --new-ca and update all clients.");
    }

    /// <summary>Writes the files that a start with <c>--init</c> uses.</summary>
    public static void Write(ExportAuthorityResponse authority, string dataDirectory)
    {
        var folder = PrivateFile.CreateDirectory(Path.Combine(dataDirectory, TrustFiles.Folder)).FullName;
        WriteFile(Path.Combine(folder, TrustFiles.Authority), authority.Authority.Span);
        WriteFile(Path.Combine(folder, TrustFiles.ClusterUrl), Encoding.UTF8.GetBytes($"{authority.ClusterUrl}\n"));
        var settings = new ExportAuthorityResponse { Settings = { authority.Settings }, MemberUrls = { authority.MemberUrls } };
        WriteFile(Path.Combine(folder, TrustFiles.RestoredSettings), settings.ToByteArray());
        RealFileSystem.Instance.SyncDirectory(folder);
    }

    /// <summary>Follows the cluster through later backups. A rotation keeps its id, and a restore keeps its CA.</summary>
    private static async Task<List<DateTime>> ListCandidatesAsync(BackupArchive archive, DateTime backup)
    {
        var files = await archive.ListAsync(CancellationToken.None);
        List<BackupDescription> related = [];
        foreach (var file in files.Where(file => file.Kind == BackupFileKind.Description && file.Backup >= backup))
        {
            try
            {
                var next = await archive.ReadDescriptionAsync(file, CancellationToken.None);
                if (file.Backup == backup || related.Exists(known =>
                    known.Origin?.Cluster == next.Origin?.Cluster || (known.Authority is not null && known.Authority == next.Authority)))
                {
                    related.Add(next);
                }
            }
            catch (Exception failure) when (failure is CommandException or IOException)
            {
                await Console.Error.WriteLineAsync($"warning: {failure.Message}");
            }
        }

        // The backup's own file also counts if its description is damaged.
        var described = related.Where(static known => known.Authority is not null).Select(static known => known.Time);
        return [.. described.Union(files.Contains(BackupFile.Authority(backup)) ? [backup] : [])];
    }

    private static void WriteFile(string path, ReadOnlySpan<byte> content)
    {
        using var file = PrivateFile.Create(path);
        file.Write(content);
        file.Flush(flushToDisk: true);
    }
}
