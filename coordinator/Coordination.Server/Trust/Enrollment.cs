using Coordination.Replication.Directories;
using Coordination.Server.Identity;
using Coordination.Server.Kubernetes;
using Coordination.Storage.Files;
using Coordination.Tokens;

namespace Coordination.Server.Trust;

/// <summary>
/// The first step of a start with <c>--init</c> or <c>--join</c>. It gives a directory without data a CA, and returns the options with
/// which the node creates or joins a cluster as it does with etcd's flags. A member with data skips it.
/// </summary>
/// <remarks>
/// A member without a log has neither voted nor acknowledged entries. So an interrupted start can begin again with a new id.
/// </remarks>
internal static class Enrollment
{
    /// <exception cref="NodeStartException">The member must not start; the message says why.</exception>
    public static async Task<NodeOptions> PrepareAsync(NodeOptions options, ILoggerFactory loggers, CancellationToken cancellationToken)
    {
        var path = Path.GetFullPath(options.DataDirectory);
        var folder = new TrustFolder(path);
        if (options.Trust is not { } trust)
        {
            return !folder.HasAuthority || options.PeerTls.HasCertificate ? options : throw new NodeStartException(
                $"The member in {path} uses the built-in CA. Start it with --address, and either --init or --join.");
        }

        try
        {
            using var held = DataDirectory.Lock(path);
            var pods = trust.Pod is { } pod ? new PodEnrollment(options, pod, loggers.CreateLogger<PodEnrollment>()) : null;
            if (DataDirectory.HasData(path))
            {
                var isRestored = CheckRestored(options, path);
                if (isRestored)
                {
                    await (pods?.WaitForEmptyVolumesAsync(cancellationToken) ?? CheckOldMembersStoppedAsync(options, cancellationToken));
                }

                EnsureAuthority(folder, path, isRestored);
                new UnusedToken(loggers.CreateLogger<UnusedToken>()).WarnIfForeign(trust.Join, folder, path);
                if (isRestored && trust.ClusterUrl is not null)
                {
                    folder.WriteClusterUrl(trust.ClusterUrl);
                }

                return options;
            }

            CheckLogFolder(options, path);
            FormerDirectory.CheckJoin(options, path);
            var token = trust.Join is null ? null : JoinToken.Read(trust.Join, isForProxies: false);
            await using var probe = new PeerProbe(options.ListenPeerUrls);
            token = pods is null ? token : await pods.FindTokenAsync(cancellationToken);
            var client = token is null ? null : new JoinClient(options, token, loggers.CreateLogger<JoinClient>());
            return client is null
                ? await CreateAsync(options, path, probe, cancellationToken)
                : await JoinAsync(options, path, client, probe, cancellationToken);
        }
        catch (Exception refusal) when (refusal is DataDirectoryException or InvalidDataException)
        {
            throw new NodeStartException(refusal.Message, refusal);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw DataDirectory.Unusable(path, failure);
        }
    }

    /// <summary>Returns whether this is the first start after a restore.</summary>
    private static bool CheckRestored(NodeOptions options, string path)
    {
        var identity = IdentityFile.Find(RealFileSystem.Instance, path);
        var isRestored = identity is { Incarnation.IsPending: true };
        var urls = string.Join(',', options.InitialAdvertisePeerUrls.Select(static url => url.OriginalString));
        if (isRestored && (options.Trust is not { Join: null } || identity!.Members is not [var only]
            || string.Join(',', only.PeerUrls) != urls))
        {
            throw new NodeStartException(
                $"The restore in {path} does not fit these settings. If another member is running or already restored, empty this "
                + "directory, and start with --join: a second restore would be a second cluster. Otherwise restore a cluster of one "
                + $"member with the peer URL {urls}, start it with --init, and let the others join with empty directories.");
        }

        return isRestored;
    }

    /// <summary>A new CA would cut a member off from the others, so only a restored cluster of one member gets one.</summary>
    private static void EnsureAuthority(TrustFolder folder, string path, bool isRestored)
    {
        if (!folder.HasAuthority)
        {
            folder.Write(isRestored ? Authority.Create() : throw new NodeStartException(
                $"The data directory {path} has data, but no built-in CA. Give an empty --data-dir, or start the member without --init and "
                + $"--join. If {folder.AuthorityFile} was lost, copy it from another member."));
        }
    }

    /// <summary>The restore of one lost volume would begin a second cluster. With their CA, it would also stop the old members.</summary>
    private static async Task CheckOldMembersStoppedAsync(NodeOptions options, CancellationToken cancellationToken)
    {
        await using var probe = new PeerProbe(options.ListenPeerUrls);
        if (await probe.FindCallerAsync(options.TimeProvider, cancellationToken) is { } caller)
        {
            throw new NodeStartException(
                $"A member at {caller} is still running, and this restore would replace its cluster with the backup. If only this member "
                + "has lost its data, start it with an empty directory, --join and a token from 'coordctl token create'. To restore the "
                + "whole cluster, stop all old members first.");
        }
    }

    /// <summary>Checks --wal-dir before the join, because the join removes the previous member at this address.</summary>
    private static void CheckLogFolder(NodeOptions options, string path)
    {
        if (options.LogDirectory is { } log && Directory.Exists(log) && Directory.EnumerateFileSystemEntries(log).Any())
        {
            throw new NodeStartException(
                $"The folder {log} of --wal-dir has files, but {path} has no data. Check that the data directory is mounted. If it is "
                + "lost, empty that folder.");
        }
    }

    private static async Task<NodeOptions> CreateAsync(
        NodeOptions options, string path, PeerProbe probe, CancellationToken cancellationToken)
    {
        const string Advice = "If this member has lost its data, start it with --join and a token from 'coordctl token create'.";
        if (options.Trust?.Pod is null && OperatorContext.FindExisting(options) is { } context)
        {
            throw new NodeStartException(
                $"--init has already created a cluster at this address, and {path} has no data. Check --data-dir. {Advice} To create "
                + $"another cluster, first remove the context from {ContextFile.DefaultPath}: coordctl context remove {context}");
        }

        if (FormerDirectory.FindAll(options, path) is [var other, ..])
        {
            throw new NodeStartException(
                $"--init would create a second cluster beside the member in {other}. If its address has changed, add --data-dir={other}. "
                + $"To create another cluster, add --data-dir={path}.");
        }

        if (await probe.FindCallerAsync(options.TimeProvider, cancellationToken) is { } caller)
        {
            throw new NodeStartException(
                $"--init would create a second cluster: a member at {caller} calls this address, and {path} has no data. "
                + $"Check --data-dir. {Advice}");
        }

        Begin(path, Authority.Create(), options.Trust?.ClusterUrl);

        // The token makes the id of the cluster unique.
        return options with { InitialClusterToken = $"{Guid.NewGuid()}" };
    }

    private static async Task<NodeOptions> JoinAsync(
        NodeOptions options, string path, JoinClient client, PeerProbe probe, CancellationToken cancellationToken)
    {
        var joined = await client.JoinAsync(probe.Proof, cancellationToken);
        Begin(path, Authority.Parse(joined.Authority.Span), joined.ClusterUrl);
        var members = joined.PeerUrls.ToDictionary(static url => url, static IReadOnlyList<Uri> (url) => [new Uri(url)]);
        members[options.Name] = options.InitialAdvertisePeerUrls;
        return options with { InitialClusterState = InitialClusterState.Existing, InitialCluster = members };
    }

    private static void Begin(string path, Authority authority, string? clusterUrl)
    {
        File.Delete(Path.Combine(path, IdentityFile.FileName));
        var folder = new TrustFolder(path);
        folder.WriteClusterUrl(clusterUrl);
        folder.Write(authority);
    }
}
