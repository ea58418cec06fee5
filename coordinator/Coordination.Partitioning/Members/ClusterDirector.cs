using Coordination.Partitioning.Changes;
using Coordination.Replication;
using Microsoft.Extensions.Logging;

namespace Coordination.Partitioning.Members;

/// <summary>
/// Decides which members and replicas the cluster should have. It runs on the leader of partition 0, because that one hears from all
/// members; a new leader starts its observations again. Its rules take turns, so each sees what the previous one has written. They write
/// only metadata, and each group's leader then takes the safe steps. Runs from its creation until it is disposed.
/// </summary>
internal sealed class ClusterDirector : IAsyncDisposable
{
    private readonly PartitionReplica _home;
    private readonly ClusterMembers _members;
    private readonly TimeProvider _time;
    private readonly MemberPresence _presence;
    private readonly Dictionary<IDirectorRule, long> _lastRuns;
    private readonly TaskCompletionSource<IDirectorRule> _hostRule = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly BackgroundTask _task;
    private ulong _term;
    private bool _hasHostRule;

    public ClusterDirector(
        PartitionReplica home, ClusterMembers members, IEnumerable<IDirectorRule> rules, TimeProvider time, ILogger<ClusterDirector> logger)
    {
        (_home, _members, _time, _presence) = (home, members, time, new MemberPresence(time));
        _lastRuns = rules.ToDictionary(static rule => rule, _ => time.GetTimestamp());
        _task = BackgroundTask.Start("choosing members and replicas", RunAsync, time, logger);
    }

    /// <summary>Adds the rule of an application whose silos choose their members themselves. Call it at most once.</summary>
    public void AddHostRule(IDirectorRule rule) => _hostRule.SetResult(rule);

    /// <inheritdoc/>
    public ValueTask DisposeAsync() => _task.DisposeAsync();

    private async Task RunAsync(CancellationToken stopping)
    {
        if (!_hasHostRule && _hostRule.Task.IsCompleted)
        {
            _hasHostRule = _lastRuns.TryAdd(await _hostRule.Task.ConfigureAwait(false), _time.GetTimestamp());
        }

        var known = _home.Metadata.Current;
        if (_lastRuns.Keys.Where(one => one.IsNeeded(known)).MinBy(FindRemainingPause) is not { } rule)
        {
            Reset();
            var changed = _home.Metadata.WaitForChangeAsync(known.Version, stopping);
            await (_hasHostRule ? changed : Task.WhenAny(changed, _hostRule.Task).Unwrap()).ConfigureAwait(false);
            return;
        }

        await Task.Delay(TimeSpan.FromTicks(Math.Max(0, FindRemainingPause(rule).Ticks)), _time, stopping).ConfigureAwait(false);
        try
        {
            if (Observe() is { } seen && rule.IsNeeded(seen.Metadata))
            {
                await rule.RunAsync(seen, stopping).ConfigureAwait(false);
            }
        }
        finally
        {
            // Record failed runs too, so that a failing rule cannot starve the others.
            _lastRuns[rule] = _time.GetTimestamp();
        }
    }

    private TimeSpan FindRemainingPause(IDirectorRule rule) => rule.Interval - _time.GetElapsedTime(_lastRuns[rule]);

    /// <summary>Returns null if this member does not lead.</summary>
    private Observation? Observe()
    {
        var term = _home.IsLeader ? _home.Term : 0;
        if (term != _term)
        {
            _term = term;
            Reset();
        }

        if (term == 0)
        {
            return null;
        }

        var (known, group) = (_home.Metadata.Current, _home.Planner.Observe());
        var members = _members.Read(known);
        ulong[] ids = [.. members.Select(static member => member.Id)];
        _presence.Note(ids, Array.FindAll(ids, group.IsActive));
        return new Observation(known, members, group, _presence);
    }

    private void Reset()
    {
        _presence.Forget();
        _lastRuns.Keys.ToList().ForEach(static rule => rule.Reset());
    }
}
