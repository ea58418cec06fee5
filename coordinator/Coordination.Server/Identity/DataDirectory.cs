using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Coordination.Storage.Files;

namespace Coordination.Server.Identity;

/// <summary>
/// The data directory of a running node, with the node's identity. A lock keeps other nodes out until everything in the directory is
/// closed.
/// </summary>
internal sealed class DataDirectory : IDisposable
{
    /// <summary>The folder in which a real etcd stores its data.</summary>
    private const string FolderOfEtcd = "member";

    private readonly IDisposable _lock;
    private volatile StoredIdentity? _identity;

    private DataDirectory(string path, StoredIdentity? identity, IDisposable heldLock)
    {
        IsNew = FindData(path) is null;
        Path = path;
        _identity = identity;
        _lock = heldLock;
    }

    /// <summary>Gets the absolute path.</summary>
    public string Path { get; }

    /// <summary>Gets a value that indicates whether the directory had no data when it was opened.</summary>
    public bool IsNew { get; }

    /// <summary>Gets a value that indicates whether the owner is known. A new member has to <see cref="Join"/> its cluster first.</summary>
    public bool HasIdentity => _identity is not null;

    /// <summary>Gets the identity of the member that the directory belongs to.</summary>
    public StoredIdentity Identity => _identity ?? throw new InvalidOperationException("This member has not joined a cluster yet.");

    /// <summary>
    /// Opens the directory of a node. A new directory gets the identity that the options describe, unless they ask to join a running
    /// cluster.
    /// </summary>
    /// <exception cref="NodeStartException">The directory cannot be used; the message says why.</exception>
    public static DataDirectory Open(NodeOptions options)
    {
        RevisionStart.Check(options);
        var path = System.IO.Path.GetFullPath(options.DataDirectory);
        IDisposable? held = null;
        try
        {
            held = Lock(path);
            var identity = IdentityFile.Find(RealFileSystem.Instance, path) is { } stored
                ? UpdateWitness(stored, path, options)
                : Create(path, options);
            FormatKeeper.Check(identity?.Features);
            WitnessRules.CheckKind(identity, path, options);
            CheckOwner(identity, path, options);
            var directory = new DataDirectory(path, identity, held);
            held = null;
            return directory;
        }
        catch (DataDirectoryException refusal)
        {
            throw new NodeStartException(refusal.Message, refusal);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw Unusable(path, exception);
        }
        finally
        {
            held?.Dispose();
        }
    }

    /// <summary>Creates a directory if it is missing, and takes its lock.</summary>
    /// <exception cref="NodeStartException">Another node has the lock.</exception>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static IDisposable Lock(string path)
    {
        RealFileSystem.Instance.CreateDirectory(path);
        return DirectoryLock.TryTake(path) ?? throw new NodeStartException(
            $"The data directory {path} is in use by another node. Stop that one first, or give this one a --data-dir of its own.");
    }

    /// <summary>Returns whether a directory has a log or a state, also of a real etcd.</summary>
    public static bool HasData(string path) => FindData(path) is not null || Directory.Exists(System.IO.Path.Combine(path, FolderOfEtcd));

    /// <summary>Returns the identity in a directory; null if it has none, or cannot be read.</summary>
    public static StoredIdentity? FindOwner(string directory)
    {
        try
        {
            return IdentityFile.Find(RealFileSystem.Instance, directory);
        }
        catch (Exception failure) when (failure is DataDirectoryException or IOException or UnauthorizedAccessException)
        {
            // The start of the node reports the problem.
            return null;
        }
    }

    /// <summary>Returns the error for a directory that cannot be read or written.</summary>
    public static NodeStartException Unusable(string path, Exception failure) => new(
        $"The data directory {path} cannot be used: {failure.Message.TrimEnd('.')}. Make it writable, or give another --data-dir.",
        failure);

    /// <summary>Returns the identity that a new directory gets with these options.</summary>
    public static StoredIdentity InitialIdentityOf(NodeOptions options) =>
        InitialCluster.IdentityOf(options.Name, options.InitialCluster, options.InitialClusterToken, options.Witness);

    /// <summary>Stores the identity that a running cluster has given to a new member.</summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public void Join(StoredIdentity identity)
    {
        IdentityFile.Write(RealFileSystem.Instance, Path, identity);
        _identity = identity;
    }

    /// <summary>Changes the incarnation in memory only, so that a start that fails leaves the member in its cluster.</summary>
    public void Stage(Incarnation? incarnation) => _identity = Identity with { Incarnation = incarnation };

    /// <summary>Stores a changed identity.</summary>
    /// <exception cref="NodeStartException">The directory cannot be written.</exception>
    public void Store(StoredIdentity identity)
    {
        try
        {
            Join(identity);
        }
        catch (Exception exception) when (exception is IOException or UnauthorizedAccessException)
        {
            throw new NodeStartException(
                $"The data directory {Path} cannot be written: {exception.Message.TrimEnd('.')}. Correct that, and start again.",
                exception);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _lock.Dispose();

    /// <summary>Returns the first folder with data; null without data.</summary>
    private static string? FindData(string path) =>
        LogFolder.HasLog(path) ? DataFolders.Log
        : Directory.Exists(System.IO.Path.Combine(path, DataFolders.State)) ? DataFolders.State
        : null;

    private static StoredIdentity? Create(string path, NodeOptions options)
    {
        if (Directory.Exists(System.IO.Path.Combine(path, FolderOfEtcd)))
        {
            throw new NodeStartException(
                $"The data directory {path} belongs to a real etcd, whose files this program does not read. Give another --data-dir.");
        }

        var data = FindData(path);
        if (data is not null)
        {
            throw new NodeStartException(
                $"The data directory {path} holds '{data}' but no file '{IdentityFile.FileName}', so it is not known whose it is. Restore "
                + "it from a copy, or give another --data-dir.");
        }

        if (options.InitialClusterState == InitialClusterState.Existing)
        {
            return null;
        }

        var identity = InitialIdentityOf(options);
        WitnessRules.CheckNewCluster(identity, options);
        IdentityFile.Write(RealFileSystem.Instance, path, identity);
        return identity;
    }

    /// <summary>
    /// Returns the identity with the witness that the options name, if the member has no data yet. A start that was refused because of the
    /// witness can then be repeated with the correct one.
    /// </summary>
    private static StoredIdentity UpdateWitness(StoredIdentity identity, string path, NodeOptions options)
    {
        InitialMember[] members = [.. identity.Members.Select(member => member with { IsWitness = member.Name == options.Witness })];
        if (identity.HasJoined || FindData(path) is not null || members.SequenceEqual(identity.Members))
        {
            return identity;
        }

        var updated = identity with { Members = members };
        WitnessRules.CheckNewCluster(updated, options);
        IdentityFile.Write(RealFileSystem.Instance, path, updated);
        return updated;
    }

    /// <summary>
    /// Refuses the directory of another cluster or member if the options describe a new cluster of several members. A node that runs with
    /// the data of another member could lose writes of the cluster.
    /// </summary>
    private static void CheckOwner(StoredIdentity? identity, string path, NodeOptions options)
    {
        if (identity is null || options.InitialCluster.Count == 1 || options.InitialClusterState != InitialClusterState.New)
        {
            return;
        }

        // The id of a member follows from its own URLs, so it stays the same when the cluster gets other members.
        var described = InitialIdentityOf(options);
        if (described.MemberId == identity.MemberId || identity.HasJoined)
        {
            return;
        }

        if (described.ClusterId != identity.ClusterId)
        {
            throw new NodeStartException(
                $"The data directory {path} belongs to cluster {identity.ClusterId:x}, and --initial-cluster with --initial-cluster-token "
                + $"describes cluster {described.ClusterId:x}. Give the --data-dir of this cluster, or leave both settings out to "
                + "go on with the cluster of the directory.");
        }

        throw new NodeStartException(
            $"The data directory {path} belongs to member {identity.MemberId:x} ('{identity.Self.Name}'), and --name={options.Name} is "
            + $"member {described.MemberId:x}. Give this member's own --data-dir.");
    }
}
