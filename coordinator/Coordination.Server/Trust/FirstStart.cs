using System.Security.Cryptography;
using Coordination.Api.Access;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Server.Identity;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;
using Coordination.Tokens;

namespace Coordination.Server.Trust;

/// <summary>
/// Secures a new or restored cluster before its client port opens. One write stores the CA, the user root and the first join tokens, and
/// enables users. The secrets are saved before it, and a start that was interrupted creates new ones.
/// </summary>
internal sealed partial class FirstStart(
    NodeOptions options, MemberCertificate certificate, PartitionReplica home, Passwords passwords, ILogger<FirstStart> logger)
{
    private const int PasswordDigits = 40;
    private static readonly TimeSpan TokenLifetime = TimeSpan.FromDays(1);

    /// <summary>A pod whose volume is lost must be able to join at any time.</summary>
    private static readonly TimeSpan PodTokenLifetime = TimeSpan.FromDays(36_525);

    /// <summary>Does nothing in a cluster that has its CA. The store must have answered a linearizable read.</summary>
    /// <exception cref="NodeStartException">The store or the data directory cannot be written.</exception>
    public async Task RunAsync()
    {
        var known = home.Metadata.Current;
        if (known.Rows.ContainsKey(UserDirectory.AuthorityRow))
        {
            if (options.Trust?.ClusterUrl is { } given && given != TrustRows.FindClusterUrl(known))
            {
                LogAddressIgnored(given);
            }

            return;
        }

        var folder = new TrustFolder(Path.GetFullPath(options.DataDirectory));
        foreach (var settings in IssuedSetting.GetRestoringWrites(folder.ReadRestoredSettings().Settings).Chunk(SettingKeeper.WritesMax))
        {
            await WriteAsync(settings);
        }

        var password = RandomNumberGenerator.GetHexString(PasswordDigits, lowercase: true);
        var pod = options.Trust?.Pod;
        var own = options.AdvertiseClientUrls.Select(static url => url.OriginalString);
        string[] urls = pod is null ? [.. own.Prepend(certificate.ClusterUrl).OfType<string>().Distinct()] : [pod.Service.OriginalString];
        var token = JoinToken.Create(urls, certificate.Authority.Root, isForProxies: false);

        // Proxies in pods sign in with their service account.
        JoinToken[] tokens = pod is null ? [token, JoinToken.Create(urls, certificate.Authority.Root, isForProxies: true)] : [token];
        var expires = options.TimeProvider.GetUtcNow() + (pod is null ? TokenLifetime : PodTokenLifetime);
        Save(folder, tokens, password);
        var context = pod is null ? OperatorContext.Save(options, token, password) : null;
        await WriteAsync(
        [
            TrustRows.Write(known, certificate.Authority), .. tokens.Select(each => TrustRows.Write(each, expires)),
            TrustRows.WriteClusterUrl(certificate.ClusterUrl), .. EnableUsers(known, await passwords.HashAsync(password)),
        ]);
        if (pod is not null)
        {
            return;
        }

        // Only a terminal gets the token. Other output is usually stored as a log.
        await Console.Out.WriteLineAsync($"""
            Created a cluster with TLS and users. {context}
            The connection setting of the user root is in {folder.RootFile}
            A join token for 24 hours is in {folder.TokenFile}
            On each further machine, run: coordinator --address=HOST --join={(Console.IsOutputRedirected ? "TOKEN" : token.Format())}
            For a proxy, copy {folder.ProxyTokenFile} to its machine, and run: coordination-proxy --join=proxy-token
            """);
    }

    /// <summary>A restored cluster keeps its other users.</summary>
    private static MetadataWrite[] EnableUsers(MetadataSnapshot known, string hash)
    {
        var status = AccessRows.GetStatus(known);
        status = status with { IsEnabled = true, Revision = status.Revision + 1, Changes = status.Changes + 1 };
        var root = new StoredUser(StoredRole.Root, hash, [StoredRole.Root], status.Changes);
        return [AccessRows.Write(known, status), AccessRows.Write(root)];
    }

    private void Save(TrustFolder folder, JoinToken[] tokens, string password)
    {
        try
        {
            var urls = tokens[0].ClientUrls.Select(url => url.Replace("://", $"://root:{password}@", StringComparison.Ordinal));
            folder.Write(folder.RootFile, $"{string.Join(',', urls)}{EndpointAuthority.Mark}{tokens[0].Root}\n");
            foreach (var token in tokens)
            {
                folder.Write(token.IsForProxies ? folder.ProxyTokenFile : folder.TokenFile, $"{token.Format()}\n");
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Unusable(options.DataDirectory, failure);
        }
    }

    private async Task WriteAsync(MetadataWrite[] rows)
    {
        try
        {
            if (!await home.Metadata.WriteAsync(rows))
            {
                throw new NodeStartException("Another member has changed the users of the new cluster. Start this member again.");
            }
        }
        catch (RefusedException refusal)
        {
            throw new NodeStartException($"Users could not be enabled: {refusal.Message}. Start this member again.", refusal);
        }
    }

    [LoggerMessage(8720, LogLevel.Warning, "ignoring --cluster-address ({Url}) in an existing cluster; set it with 'coordctl ca address'")]
    private partial void LogAddressIgnored(string url);
}
