using Coordination.Replication;
using Coordination.Replication.Directories;
using Coordination.Server.Cluster;
using Coordination.Server.Identity;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Incarnations;

/// <summary>Gives the data directory its incarnation while the node starts, and reports it to other members on any thread.</summary>
internal sealed partial class LocalIncarnation(
    DataDirectory directory, SecondClusterMark mark, MemberListReader reader, TimeProvider time, ILogger<LocalIncarnation> logger)
{
    /// <summary>What to do with a member whose directory is from before a restore.</summary>
    public const string Advice = "Move its data directory away. With the built-in CA, start it with --join and a token from 'coordctl "
        + "token create'. Otherwise restore it like the other members, or remove the member and add it with an empty directory.";

    /// <summary>Bounds the identity file if <c>--force-new-cluster</c> stays in the settings.</summary>
    private const int RemovedMax = 16;

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan FirstWarning = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan WarningInterval = TimeSpan.FromSeconds(30);

    private volatile IncarnationChoice? _choice;
    private volatile PartitionReplica? _home;

    public SecondClusterMark Mark => mark;

    public bool IsPending => directory.Identity.Incarnation is { IsPending: true };

    /// <summary>Gets a value that indicates whether the replica of partition 0 has a leader.</summary>
    public bool HasLeader => _home?.GetStatus().Leader > 0;

    /// <summary>Gets the agreement with the other initial members while this empty member waits for them; otherwise null.</summary>
    public BootstrapAgreement? Agreement { get => Volatile.Read(ref field); private set => Volatile.Write(ref field, value); }

    /// <summary>Gets a value that indicates whether the directory needs other members to learn its incarnation.</summary>
    public bool IsUndecided => IsPending || Agreement is not null;

    /// <summary>Gets the explanation that a rejected member logs. Earlier releases log it, too.</summary>
    public string? MismatchReason => directory.Identity switch
    {
        { Incarnation: null } => Agreement is null ? null : "This member has no data yet, and waits for the other members.",
        { ClusterId: var id, Incarnation.IsBootstrap: true } =>
            $"This is a member of cluster {id:x}, which began with empty data directories. The calling member has the data of another "
            + "cluster, which can have the same id. Keep its directory, and see 'After quorum loss' in docs/operations/members.md.",
        { Incarnation.IsPending: true } => "This member was restored, and waits for the other restored members.",
        { ClusterId: var id, Incarnation.Term: var term } =>
            $"Cluster {id:x} was restored at term {term}, and the calling member is not part of that restore, or runs an earlier "
            + $"release. A member with a directory from before the latest restore cannot return. {Advice}",
    };

    /// <summary>Does what needs no other member, before the peer port opens.</summary>
    /// <param name="takesOver">Whether this start removes all other members. The caller stores the identity when that has worked.</param>
    /// <exception cref="NodeStartException">The directory cannot be written, or has a second cluster.</exception>
    public void Prepare(bool takesOver)
    {
        if (takesOver)
        {
            mark.CheckTakeover();
        }
        else
        {
            mark.Check();
        }

        var identity = directory.Identity;
        var stored = identity.Incarnation;
        if (takesOver)
        {
            var removed = IsPending ? [] : (stored?.Removed ?? []).Append(identity.PeerClusterId).TakeLast(RemovedMax);
            directory.Stage(Incarnation.Begin(source: 0, stored?.Term ?? 0, time.GetUtcNow()) with { Removed = [.. removed] });
        }
        else if (stored is { IsPending: true } && identity.Members.Count == 1)
        {
            Join(Incarnation.Begin(stored.Source, earlierTerm: 0, time.GetUtcNow()));
        }
        else if (stored is { Id: 0 })
        {
            // The restore does not choose the id, so that each copy of a restored directory gets its own.
            directory.Store(identity with { Incarnation = stored with { Id = Incarnation.NewId() } });
        }
        else if (directory.IsNew && !identity.HasJoined && !IsPending)
        {
            // A stored incarnation does not count, because it can belong to a log that was deleted.
            if (identity.Members.Count == 1)
            {
                Join(Incarnation.Bootstrap(Incarnation.NewId()));
            }
            else
            {
                directory.Stage(incarnation: null);
                Agreement = new BootstrapAgreement(identity, directory.Path, time);
            }
        }
    }

    /// <summary>Waits until the restored members have agreed. The peer port must be open.</summary>
    public async Task<Incarnation> AgreeAsync(CancellationToken cancellationToken)
    {
        var identity = directory.Identity;
        var others = identity.Members.Where(member => member.Id != identity.MemberId).ToList();
        var choice = _choice = new IncarnationChoice(identity, time);
        var began = time.GetTimestamp();
        var nextWarning = FirstWarning;
        while (true)
        {
            var responses = await Task.WhenAll(others.Select(member => reader.ReadAnyAsync(member.PeerUrls, cancellationToken)));
            if (choice.TryChoose(responses) is { } chosen)
            {
                return chosen;
            }

            if (time.GetElapsedTime(began) >= nextWarning)
            {
                nextWarning = time.GetElapsedTime(began) + WarningInterval;
                var states = string.Join(". ", others.Zip(responses, (member, response) => $"'{member.Name}': {choice.Explain(response)}"));
                LogWaiting((identity.Members.Count / 2) + 1, identity.Members.Count, states);
            }

            await Task.Delay(Pause, time, cancellationToken);
        }
    }

    /// <summary>Binds the directory to an incarnation permanently, before its store is opened for the first time.</summary>
    /// <param name="incarnation">The incarnation; null for a cluster that an earlier release began.</param>
    /// <exception cref="NodeStartException">The directory cannot be written.</exception>
    public void Join(Incarnation? incarnation)
    {
        directory.Store(directory.Identity with { Incarnation = incarnation });
        Agreement = null;
        if (incarnation is { IsBootstrap: false })
        {
            LogJoined(incarnation.Id, incarnation.Term);
        }
    }

    /// <summary>Reports from now on whether the replica of partition 0 has a leader.</summary>
    public void Attach(PartitionReplica home) => _home = home;

    /// <summary>Stops this member if the claim shows that it has begun a second cluster.</summary>
    public void Receive(MemberClaim claim, IReadOnlySet<ulong> members)
    {
        if (HasLeader && claim.Outranks(directory.Identity, members))
        {
            mark.SetBootstrapped();
        }
    }

    /// <summary>Returns the report for other members; null without an incarnation.</summary>
    public IncarnationReport? FindReport() => directory.Identity is { Incarnation: { } incarnation } identity
        ? new IncarnationReport(identity.ClusterId, incarnation, _choice?.Supported ?? 0, HasLeader)
        : null;

    [LoggerMessage(8200, LogLevel.Warning, "this restored member starts when {Quorum} of {Members} members are restored and run. {States}")]
    private partial void LogWaiting(int quorum, int members, string states);

    [LoggerMessage(
        8201, LogLevel.Information,
        "the restored cluster is incarnation {Incarnation:x}, from term {Term}; members with earlier data directories are rejected")]
    private partial void LogJoined(ulong incarnation, ulong term);
}
