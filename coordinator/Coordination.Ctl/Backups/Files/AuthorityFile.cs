using System.Security.Cryptography;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;
using Coordination.Protocol.V1;
using Google.Protobuf;

namespace Coordination.Ctl.Backups.Files;

/// <summary>The file of a backup with the built-in CA, its key, and the cluster's URL. It exists only encrypted.</summary>
internal static class AuthorityFile
{
    public static string FingerprintOf(ByteString certificate) => Convert.ToHexStringLower(SHA256.HashData(certificate.Span), 0, 16);

    /// <summary>Stores and verifies the CA of a cluster that has one. Returns its fingerprint, or null after a warning.</summary>
    /// <exception cref="CommandException">The stored file is damaged.</exception>
    public static async Task<string?> TrySaveAsync(
        BackupArchive archive, DateTime backup, Connection connection, CancellationToken cancellationToken)
    {
        if (!archive.IsEncrypted || await connection.ExportAuthorityAsync() is not { } authority)
        {
            await Console.Error.WriteLineAsync(
                "warning: this backup lacks the cluster's CA, so its restore would lock out all applications and proxies. "
                + (archive.IsEncrypted ? "Upgrade the members." : "The CA is saved only encrypted: add --encryption-key-file."),
                CancellationToken.None);
            return null;
        }

        await archive.WriteSecretAsync(BackupFile.Authority(backup), authority.ToByteArray(), cancellationToken);
        return FingerprintOf((await ReadAsync(archive, backup, cancellationToken)).Certificate);
    }

    /// <exception cref="CommandException">The key is wrong, or the file is damaged.</exception>
    public static async Task<ExportAuthorityResponse> ReadAsync(
        BackupArchive archive, DateTime backup, CancellationToken cancellationToken) =>
        ExportAuthorityResponse.Parser.ParseFrom(await archive.ReadSecretAsync(BackupFile.Authority(backup), cancellationToken));
}
