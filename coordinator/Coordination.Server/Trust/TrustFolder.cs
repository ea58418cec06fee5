using System.Text;
using Coordination.Formats;
using Coordination.Protocol.V1;
using Coordination.Storage.Files;

namespace Coordination.Server.Trust;

/// <summary>The folder <c>pki</c> of a data directory. Only its owner can read the files.</summary>
internal sealed class TrustFolder(string dataDirectory)
{
    private readonly string _path = Path.Combine(dataDirectory, TrustFiles.Folder);

    /// <summary>Gets the file with the CA and its key, from which the member derives its certificates.</summary>
    public string AuthorityFile => Path.Combine(_path, TrustFiles.Authority);

    /// <summary>Gets the file with the trusted roots.</summary>
    public string TrustedFile => Path.Combine(_path, "ca.pem");

    /// <summary>Gets the file with the member's certificate and key. One file lets both change atomically.</summary>
    public string MemberFile => Path.Combine(_path, "member.pem");

    /// <summary>Gets the file with the first join token, on the member that created the cluster.</summary>
    public string TokenFile => Path.Combine(_path, "join-token");

    /// <summary>Gets the file with the first token for proxies, on the member that created the cluster.</summary>
    public string ProxyTokenFile => Path.Combine(_path, "proxy-token");

    /// <summary>Gets the file with the connection setting of the user root, on the member that created the cluster.</summary>
    public string RootFile => Path.Combine(_path, "root-endpoints");

    public bool HasAuthority => File.Exists(AuthorityFile);

    private string ClusterUrlFile => Path.Combine(_path, TrustFiles.ClusterUrl);

    /// <summary>Returns the cluster's URL; null if it has none. The cluster's metadata repairs a damaged file.</summary>
    /// <exception cref="NodeStartException">The file cannot be read.</exception>
    public string? FindClusterUrl()
    {
        try
        {
            return File.Exists(ClusterUrlFile) ? ClusterAddress.FindUrl(File.ReadAllText(ClusterUrlFile).Trim().Split("//")[^1]) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"{ClusterUrlFile} cannot be read: {failure.Message} Check its permissions.", failure);
        }
    }

    public void WriteClusterUrl(string? url) => Write(ClusterUrlFile, $"{url}\n");

    /// <summary>Returns the connection settings and the members' URLs that a restore has left.</summary>
    /// <exception cref="NodeStartException">The file cannot be used.</exception>
    public ExportAuthorityResponse ReadRestoredSettings()
    {
        var file = Path.Combine(_path, TrustFiles.RestoredSettings);
        try
        {
            return ExportAuthorityResponse.Parser.ParseFrom(File.Exists(file) ? File.ReadAllBytes(file) : []);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException($"{file} cannot be used: {failure.Message.TrimEnd('.')}. Restore again, or delete it.", failure);
        }
    }

    /// <exception cref="NodeStartException">The file cannot be used.</exception>
    public Authority ReadAuthority()
    {
        try
        {
            return Authority.Parse(File.ReadAllBytes(AuthorityFile));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            throw new NodeStartException(
                $"{AuthorityFile} cannot be used: {failure.Message.TrimEnd('.')}. Copy this file from another member.", failure);
        }
    }

    public void Write(Authority authority) => Write(AuthorityFile, Encoding.UTF8.GetString(authority.Serialize()));

    /// <summary>Replaces one of the files atomically and durably.</summary>
    public void Write(string file, string text)
    {
        if (!Directory.Exists(_path))
        {
            PrivateFile.CreateDirectory(_path);
            RealFileSystem.Instance.SyncDirectory(dataDirectory);
        }

        var next = $"{file}.tmp";
        using (var stream = PrivateFile.Create(next))
        {
            stream.Write(Encoding.UTF8.GetBytes(text));
            stream.Flush(flushToDisk: true);
        }

        File.Move(next, file, overwrite: true);
        RealFileSystem.Instance.SyncDirectory(_path);
    }
}
