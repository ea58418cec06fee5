using Coordination.Raft.Identity;
using Coordination.Replication.Network;
using Coordination.Replication.Reads;

namespace Coordination.Replication.Leases;

/// <summary>
/// The leases of a partition. Only the leader tracks their time, so other members send it their requests, and retry them until a leader
/// responds or the request times out. Thread-safe.
/// </summary>
/// <remarks>
/// A renewal is first tried in a batch. If that has no result for it, it is repeated separately: after a change of the leader, with a
/// leader of an earlier release, or if the renewal must wait for an entry of the log.
/// </remarks>
public sealed class PartitionLeases
{
    private readonly ReplicaLoop _loop;
    private readonly IReplicaNetwork? _network;
    private readonly PartitionReplicaOptions _options;
    private readonly TimeProvider _time;
    private readonly RenewalBatches _batches;

    internal PartitionLeases(ReplicaLoop loop, IReplicaNetwork? network, PartitionReplicaOptions options, TimeProvider time)
    {
        _loop = loop;
        _network = network;
        _options = options;
        _time = time;
        _batches = new RenewalBatches(RenewBatchAsync, time);
    }

    /// <inheritdoc cref="RenewalBatches.Interval"/>
    public static TimeSpan RenewalDelay => RenewalBatches.Interval;

    /// <inheritdoc cref="LeaseTimers.MinTtlSeconds"/>
    public long MinTtlSeconds => _loop.Leases.MinTtlSeconds;

    /// <summary>
    /// Renews a lease. An expired lease cannot be renewed: the call waits until it is revoked, and then reports that it does not exist.
    /// Ends at the latest after <see cref="PartitionReplicaOptions.RequestTimeout"/>.
    /// </summary>
    /// <param name="id">The lease.</param>
    /// <param name="canWait">Whether the renewal can wait for others, for <see cref="RenewalDelay"/> here and again at the leader.</param>
    public async ValueTask<LeaseAnswer> RenewAsync(long id, bool canWait = false)
    {
        var began = _time.GetTimestamp();

        // The only voter needs no messages for a renewal, so a batch would save nothing.
        if (!_loop.CanReadLocally)
        {
            var results = await _options.Scheduler.ShareAsync(_batches.AddAsync([id], canWait, out var position)).ConfigureAwait(false);
            if (results.Length > 0 && results[position] is >= 0 and var seconds)
            {
                return new LeaseAnswer(ReadEnd.Confirmed, seconds, seconds);
            }
        }

        return await AskAsync(new LeaseQuestion(LeaseQuestionKind.Renew, id), began).ConfigureAwait(false);
    }

    /// <summary>
    /// Gets the remaining time of a lease. Ends at the latest after <see cref="PartitionReplicaOptions.RequestTimeout"/>.
    /// </summary>
    public ValueTask<LeaseAnswer> FindRemainingAsync(long id) =>
        AskAsync(new LeaseQuestion(LeaseQuestionKind.Remaining, id), _time.GetTimestamp());

    /// <summary>For the virtual time of tests: finds all leases, if this replica confirms that it is the leader.</summary>
    public async ValueTask<long[]?> FindAllAsync() =>
        (await _loop.ReadAsync().ConfigureAwait(false)).IsConfirmed ? _loop.Leases.FindAll() : null;

    /// <summary>For the virtual time of tests: takes time from a lease on the leader. Returns true if it has expired.</summary>
    public bool Shorten(long id, TimeSpan time) => _loop.Leases.Shorten(id, time);

    /// <summary>Executes a request if this replica is the leader.</summary>
    internal async ValueTask<LeaseAnswer> AnswerAsync(LeaseQuestion question)
    {
        if (!_loop.Published.IsLeader)
        {
            return new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
        }

        // Confirm the leadership first, because the clocks of a deposed leader are outdated.
        var read = await ConfirmAsync().ConfigureAwait(false);
        if (!read.IsConfirmed)
        {
            return new LeaseAnswer(read.End, 0, 0);
        }

        if (question.Kind == LeaseQuestionKind.Remaining)
        {
            var remainder = _loop.Leases.FindRemaining(question.Id);
            return _loop.Leases.IsLeading
                ? new LeaseAnswer(ReadEnd.Confirmed, remainder?.GrantedTtlSeconds ?? 0, remainder?.RemainingSeconds ?? 0)
                : new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
        }

        var renewing = _loop.Leases.RenewAsync(question.Id);
        var renewal = await (renewing.IsCompleted ? renewing : new(_options.Scheduler.ShareAsync(renewing.AsTask()))).ConfigureAwait(false);
        return new LeaseAnswer(renewal.IsLeader ? ReadEnd.Confirmed : ReadEnd.TimedOut, renewal.TtlSeconds, renewal.TtlSeconds);
    }

    /// <summary>
    /// Renews another member's batch if this replica is the leader. The batches of all members share a confirmation of the leadership.
    /// </summary>
    /// <returns>The results of <see cref="LeaseTimers.Renew"/>.</returns>
    internal async Task<long[]> AnswerAsync(long[] ids, bool canWait)
    {
        if (!_loop.Published.IsLeader)
        {
            return [];
        }

        var results = await _options.Scheduler.ShareAsync(_batches.AddAsync(ids, canWait, out var position)).ConfigureAwait(false);
        return results.Length > 0 ? results[position..(position + ids.Length)] : [];
    }

    /// <summary>Confirms the leadership. Stops waiting for a stalled disk, so that the request can go to the next leader.</summary>
    private async ValueTask<LinearizableRead> ConfirmAsync()
    {
        var pending = _loop.ReadAsync();
        if (pending.IsCompleted)
        {
            return await pending.ConfigureAwait(false);
        }

        var read = pending.AsTask();
        await ((Task)read).WaitAsync(_loop.Filter.Bypassed).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return read.IsCompleted ? await read.ConfigureAwait(false) : new LinearizableRead(ReadEnd.TimedOut, null);
    }

    private async Task<long[]> RenewBatchAsync(long[] ids, bool canWait)
    {
        var view = _loop.Published;
        if (view.IsLeader)
        {
            // The batch is closed, so the confirmation begins after all of its renewals have arrived.
            return (await ConfirmAsync().ConfigureAwait(false)).IsConfirmed ? _loop.Leases.Renew(ids) : [];
        }

        if (view.Leader == 0 || _network is null)
        {
            return [];
        }

        var asked = _network.RenewAsync(new ReplicaId(view.Leader), _loop.Partition, ids, canWait);
        return await WaitForLeaderAsync(asked, view, _time.GetTimestamp()).ConfigureAwait(false) ? await asked.ConfigureAwait(false) : [];
    }

    private async ValueTask<LeaseAnswer> AskAsync(LeaseQuestion question, long began)
    {
        var answer = new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
        while (answer.End == ReadEnd.TimedOut && !_loop.IsStopped && _time.GetElapsedTime(began) < _options.RequestTimeout)
        {
            answer = await AskAsync(_loop.Published, question, began).ConfigureAwait(false);
            if (answer.End == ReadEnd.TimedOut && !_loop.IsStopped)
            {
                // Retry with each tick, when there may be another leader or connection.
                await Task.Delay(_options.TickInterval, _time).ConfigureAwait(false);
            }
        }

        return answer.End == ReadEnd.TimedOut && _loop.IsStopped ? new LeaseAnswer(ReadEnd.Stopped, 0, 0) : answer;
    }

    private async ValueTask<LeaseAnswer> AskAsync(LeaderView view, LeaseQuestion question, long began)
    {
        if (view.IsLeader)
        {
            return await AnswerAsync(question).ConfigureAwait(false);
        }

        if (view.Leader == 0 || _network is null)
        {
            return new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
        }

        var asked = _network.AskAsync(new ReplicaId(view.Leader), _loop.Partition, question);
        return await WaitForLeaderAsync(asked, view, began).ConfigureAwait(false)
            ? await asked.ConfigureAwait(false)
            : new LeaseAnswer(ReadEnd.TimedOut, 0, 0);
    }

    /// <summary>
    /// Waits for the leader's response until the leader is replaced, so that a hanging leader does not block the caller. Returns whether
    /// the response has arrived.
    /// </summary>
    private async ValueTask<bool> WaitForLeaderAsync(Task asked, LeaderView view, long began)
    {
        while (!asked.IsCompleted && _loop.Published.Leader == view.Leader && _time.GetElapsedTime(began) < _options.RequestTimeout)
        {
            await asked.WaitAsync(_options.TickInterval, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        return asked.IsCompletedSuccessfully;
    }
}
