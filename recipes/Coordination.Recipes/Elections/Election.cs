using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// Elects one leader at a time among the processes that campaign, by priority and then in FIFO order. See <see cref="Leadership"/> for the
/// guarantees when processes pause, connections break and leases end. The keys are those of etcd's concurrency package (<c>NAME/LEASE</c>,
/// with the lease in hexadecimal digits and the proposal as value), so <c>etcdctl elect NAME</c>, etcd's Election service and Go programs
/// can take part. Thread-safe.
/// </summary>
/// <example><code>
/// var election = new Election(client.Root, "elections/report");
/// await using Leadership leadership = await election.CampaignAsync("http://10.0.0.7:8080");
/// await leadership.WriteAsync([Operation.Put("report/owner", "10.0.0.7")]);
/// </code></example>
public sealed class Election
{
    private readonly CoordinationNamespace _store;
    private readonly Key _prefix;
    private readonly LeaseLock _lock;
    private readonly bool _countsAllKeys;
    private readonly int _priority;

    /// <summary>Initializes an election. Sends no request.</summary>
    /// <param name="store">The namespace of the keys.</param>
    /// <param name="name">The name of the election. It is independent of longer names that begin with it.</param>
    /// <param name="options">The options; null for the default.</param>
    /// <exception cref="ArgumentException">The name is empty, or an option is invalid.</exception>
    public Election(CoordinationNamespace store, Key name, ElectionOptions? options = null)
    {
        ArgumentNullException.ThrowIfNull(store);
        options ??= ElectionOptions.Default;
        _store = store;
        Name = name;
        _prefix = RecipeName.Prefix(name);
        TimeToLive = options.TimeToLive;
        _countsAllKeys = options.CountsAllKeys;
        _priority = options.Priority;
        _lock = new LeaseLock(
            store,
            _prefix,
            new WaiterQueue(store, KeyRange.Prefix(_prefix)) { CountsAllKeys = _countsAllKeys },
            new LockOptions { TimeToLive = options.TimeToLive, Table = options.Table }.Check(),
            holders: name.Append($"{Waiter.Holders}/"));
    }

    internal Key Name { get; }

    internal Key Prefix => _prefix;

    internal TimeSpan TimeToLive { get; }

    internal ClientScope Scope => _store.Scope;

    /// <summary>
    /// Becomes a candidate, and waits until this process is the leader. The wait survives broken connections and failures of servers. If
    /// its lease is lost, it starts again at the end of the queue.
    /// </summary>
    /// <param name="proposal">The value that observers see while this process leads, for example its address.</param>
    /// <param name="cancellationToken">Cancels the campaign and leaves the queue.</param>
    /// <exception cref="UnavailableException">No server granted a lease in time. This process is not in the queue.</exception>
    public async Task<Leadership> CampaignAsync(Value proposal, CancellationToken cancellationToken = default)
    {
        while (true)
        {
            var session = await _store.Leases.OpenSessionAsync(TimeToLive, cancellationToken).ConfigureAwait(false);
            try
            {
                return await CampaignWithSessionAsync(session, proposal, cancellationToken).ConfigureAwait(false);
            }
            catch (LockLostException)
            {
                // The next attempt opens another session, which throws the reason if no server responds.
            }
        }
    }

    /// <summary>
    /// Hands the leadership over to a candidate, and waits until it leads. The leader is asked to resign (see
    /// <see cref="Leadership.HandoverToken"/>) only when the candidate has accepted and is the next one in the queue.
    /// </summary>
    /// <param name="candidate">
    /// The proposal of the candidate, or its lease in hexadecimal digits. For a generated proposal, the machine's name is sufficient.
    /// </param>
    /// <param name="timeout">The time for the handover, including the time in which the leader stops its work.</param>
    /// <param name="cancellationToken">Cancels the wait and the request. A leader that has begun to resign continues.</param>
    /// <returns>The new leader.</returns>
    /// <exception cref="InvalidOperationException">No candidate has this name, or several have.</exception>
    /// <exception cref="TimeoutException">The candidate does not lead. The message names the process that prevents it.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public Task<Leader> HandOverAsync(string candidate, TimeSpan timeout, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(candidate);
        DurationLimits.Check(timeout, TimeSpan.Zero, DurationLimits.TimerMax);
        return new Handover(_store, this).RunAsync(candidate, timeout, cancellationToken);
    }

    /// <summary>Campaigns with an existing session, without priorities and handovers. Resigning keeps the session.</summary>
    /// <param name="session">The session. It can take part in each election only once.</param>
    /// <param name="proposal">The value that observers see while this process leads, for example its address.</param>
    /// <param name="cancellationToken">Cancels the campaign and leaves the queue, as soon as a server responds.</param>
    /// <exception cref="LockLostException">The session was lost during the wait.</exception>
    /// <exception cref="InvalidOperationException">The session already takes part, with another proposal.</exception>
    public async Task<Leadership> CampaignInSessionAsync(
        LeaseSession session, Value proposal, CancellationToken cancellationToken = default) =>
        new(_store, Name, await _lock.AcquireInSessionAsync(session, proposal, cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Campaigns with a lease that another process renews. Servers use this for their clients. A repeated call with the same lease keeps
    /// the position in the queue, and replaces the proposal.
    /// </summary>
    /// <param name="lease">The lease.</param>
    /// <param name="proposal">The value that observers see while this process leads, for example its address.</param>
    /// <param name="cancellationToken">Cancels the campaign and leaves the queue, as soon as a server responds.</param>
    /// <exception cref="LeaseNotFoundException">The lease does not exist.</exception>
    /// <exception cref="LockLostException">The lease ended during the wait.</exception>
    public async Task<Leader> CampaignForLeaseAsync(LeaseId lease, Value proposal, CancellationToken cancellationToken = default)
    {
        var (leader, _) = await LeadForLeaseAsync(lease, proposal, cancellationToken).ConfigureAwait(false);
        return leader;
    }

    /// <summary>Replaces the proposal of a leader, also of one in another process.</summary>
    /// <param name="leader">The leader, with the new proposal.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>False if the leader has resigned or was lost. Nothing was changed.</returns>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public async Task<bool> ProclaimAsync(Leader leader, CancellationToken cancellationToken = default) =>
        (await CommitProclamationAsync(leader, cancellationToken).ConfigureAwait(false)).Succeeded;

    /// <summary>Ends the leadership of a leader. Does nothing if it is no longer the leader.</summary>
    /// <param name="leader">The leader.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public Task ResignAsync(Leader leader, CancellationToken cancellationToken = default) =>
        CommitResignationAsync(leader, cancellationToken);

    /// <summary>Returns the leader; null if there is none.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<Leader?> FindLeaderAsync(CancellationToken cancellationToken = default)
    {
        var first = await ReadLeaderAsync(cancellationToken).ConfigureAwait(false);
        return first.KeyValues.Count == 0 ? null : Leader.Of(first.KeyValues[0]);
    }

    /// <summary>
    /// Streams the current leader (null if there is none), then every change: a new leader, a new proposal, no leader. Epochs never
    /// decrease. Waits while no server can be reached, also before the first item, and then resumes without missing a change. If history
    /// was compacted in the meantime, it resumes with the current state. Ends when it is cancelled.
    /// </summary>
    /// <param name="cancellationToken">Ends the stream.</param>
    /// <exception cref="RequestRefusedException">The user has no permission.</exception>
    public async IAsyncEnumerable<Leader?> ObserveAsync([EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        Leader? shown = null;
        var isFirst = true;
        await foreach (var (key, _) in ObserveKeysAsync(cancellationToken).ConfigureAwait(false))
        {
            var leader = key is null ? null : Leader.Of(key);
            if (isFirst || leader != shown)
            {
                isFirst = false;
                shown = leader;
                yield return leader;
            }
        }
    }

    /// <summary>Campaigns once. The session ends when the campaign fails or the leadership ends.</summary>
    /// <exception cref="LockLostException">The session was lost during the wait.</exception>
    internal async Task<Leadership> CampaignWithSessionAsync(LeaseSession session, Value proposal, CancellationToken cancellationToken)
    {
        var candidacy = new Candidacy(_store, this, session, _priority);
        var handle = await candidacy.CampaignAsync(
            token => _lock.AcquireInSessionAsync(session, proposal, token, endsSession: true), cancellationToken).ConfigureAwait(false);
        return new Leadership(_store, Name, handle, candidacy);
    }

    /// <inheritdoc cref="ShortNames.WarnOfNamesakeAsync"/>
    internal Task WarnOfNamesakeAsync(ILogger logger, CancellationToken cancellationToken) =>
        ShortNames.WarnOfNamesakeAsync(_store, ShortNames.Elections, Name.ToString(), logger, cancellationToken);

    /// <summary>Like <see cref="CampaignForLeaseAsync"/>; also returns the revision at which the candidate became the leader.</summary>
    internal async Task<(Leader Leader, long Revision)> LeadForLeaseAsync(
        LeaseId lease, Value proposal, CancellationToken cancellationToken) =>
        (await TryLeadForLeaseAsync(lease, proposal, default, cancellationToken).ConfigureAwait(false))!.Value;

    /// <summary>Like <see cref="LeadForLeaseAsync"/>; returns null if another candidate is still ahead at the end of the wait.</summary>
    internal async Task<(Leader Leader, long Revision)?> TryLeadForLeaseAsync(
        LeaseId lease, Value proposal, ForeignWait wait, CancellationToken cancellationToken)
    {
        if (await _lock.TryAcquireForLeaseAsync(lease, proposal, wait, cancellationToken).ConfigureAwait(false)
            is not var (holder, existing, revision))
        {
            return null;
        }

        var leader = new Leader(holder.Key, proposal, new FencingToken(holder.Revision), lease);
        if (existing is null || existing.Value == proposal)
        {
            return (leader, revision);
        }

        var proclaimed = await CommitProclamationAsync(leader, cancellationToken).ConfigureAwait(false);
        return proclaimed.Succeeded ? (leader, proclaimed.Revision) : throw new LockLostException("The lease ended during the wait.");
    }

    /// <summary>Returns the key of the candidate with a lease.</summary>
    internal Key KeyOf(LeaseId lease) => _lock.KeyOf(lease);

    /// <summary>Commits the transaction of <see cref="ProclaimAsync"/>.</summary>
    internal Task<TransactionResult> CommitProclamationAsync(Leader leader, CancellationToken cancellationToken) => _store.KeyValues
        .When(KeyOf(leader).HeldCondition)
        .Then(Operation.Put(leader.Candidate, leader.Proposal, new PutOptions { KeepLease = true }))
        .CommitAsync(cancellationToken);

    /// <summary>Commits the transaction of <see cref="ResignAsync"/>.</summary>
    internal Task<TransactionResult> CommitResignationAsync(Leader leader, CancellationToken cancellationToken) => _store.KeyValues
        .When(KeyOf(leader).ExistsCondition).Then(Operation.Delete(leader.Candidate)).CommitAsync(cancellationToken);

    /// <summary>Reads the leader's key. The result is empty if there is no leader.</summary>
    internal async Task<RangeResult> ReadLeaderAsync(CancellationToken cancellationToken)
    {
        var oldest = new RangeOptions { SortBy = SortBy.CreateRevision, Limit = 1 };
        var first = await _store.KeyValues.GetRangeAsync(KeyRange.Prefix(_prefix), oldest, cancellationToken).ConfigureAwait(false);
        if (first.KeyValues.All(IsCandidate))
        {
            return first;
        }

        var (all, revision) = await WaiterKeys.ReadAsync(_store, _prefix, cancellationToken).ConfigureAwait(false);
        return new RangeResult([.. all.Take(1)], all.Count, all.Count > 1, revision);
    }

    /// <summary>
    /// Like <see cref="ObserveAsync"/>, but returns the leader's key with the revision, also when it was written again with the same value.
    /// </summary>
    internal async IAsyncEnumerable<(KeyValue? Leader, long Revision)> ObserveKeysAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        SortedDictionary<long, KeyValue> candidates = [];
        KeyValue? shown = null;
        var isFirst = true;
        await foreach (var change in PrefixFeed.FollowAsync(_store, _prefix, cancellationToken).ConfigureAwait(false))
        {
            foreach (var candidate in change.Changes)
            {
                _ = candidate.Before is { } before && IsCandidate(before) && candidates.Remove(before.CreateRevision);
                if (candidate.After is { } after && IsCandidate(after))
                {
                    candidates[after.CreateRevision] = after;
                }
            }

            var leader = candidates.Count == 0 ? null : candidates.First().Value;
            if (isFirst || leader != shown)
            {
                isFirst = false;
                shown = leader;
                yield return (leader, change.Revision);
            }
        }
    }

    /// <summary>Returns the candidates among the keys below the name, beginning with the leader.</summary>
    internal List<KeyValue> Order(IEnumerable<KeyValue> keys) => [.. keys.Where(IsCandidate).OrderBy(static key => key.CreateRevision)];

    private bool IsCandidate(KeyValue key) => _countsAllKeys || WaiterKeys.IsWaiter(_prefix, key);

    private static OwnedKey KeyOf(Leader leader) => new(leader.Candidate, leader.FencingToken.Value);
}
