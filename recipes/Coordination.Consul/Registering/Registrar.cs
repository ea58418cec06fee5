namespace Coordination.Consul;

/// <summary>Writes registrations together with the timers of their TTL checks. Thread-safe.</summary>
/// <param name="prefix">The prefix of the registry.</param>
internal sealed class Registrar(string prefix)
{
    public Key KeyOf(ServiceInstance instance) => $"{prefix}{instance.Service}/{instance.Id}";

    /// <summary>Reads an instance from the store, and writes what a function returns for it.</summary>
    /// <param name="client">The client of the user.</param>
    /// <param name="key">The key of the instance.</param>
    /// <param name="change">Returns the new registration, or null for no change. Called again after a simultaneous change.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The revision of the write; 0 if nothing has changed.</returns>
    public async Task<long> ChangeAsync(
        CoordinationClient client, Key key, Func<Registration?, RegistrationDraft?> change, CancellationToken cancellationToken)
    {
        while (true)
        {
            var read = await client.KeyValues.When().Then(Operation.Get(key), Operation.GetRange(Registration.TimersOf(key)))
                .CommitAsync(cancellationToken);
            var (stored, timers) = (((GetResult)read.Results[0]).KeyValue, ((RangeResult)read.Results[1]).KeyValues);
            if (change(Registration.Find(prefix, stored, timers)) is not { } draft)
            {
                return 0;
            }

            var value = draft.ToValue();
            var (timerChanges, ended) = await PlanTimersAsync(client, key, draft, timers, cancellationToken);
            if (stored?.Value == value && timerChanges is [])
            {
                return 0;
            }

            try
            {
                // The instance is also written when only a timer changes, so that one condition covers both.
                var written = await client.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, stored?.ModRevision ?? 0))
                    .Then([Operation.Put(key, value), .. timerChanges]).CommitAsync(cancellationToken);
                if (written.Succeeded)
                {
                    await RevokeAsync(client, ended, cancellationToken);
                    return written.Revision;
                }
            }
            catch (LeaseNotFoundException)
            {
                // A short timer has expired before the write. The next round has a new one.
            }
        }
    }

    /// <summary>Deletes an instance.</summary>
    /// <param name="client">The client of the user.</param>
    /// <param name="registration">The instance.</param>
    /// <param name="onlyIfUnchanged">Whether an instance stays that has changed since it was read.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <returns>The revision of the deletion; 0 if nothing was deleted.</returns>
    public static async Task<long> DeleteAsync(
        CoordinationClient client, Registration registration, bool onlyIfUnchanged, CancellationToken cancellationToken)
    {
        var (key, revision) = (registration.Stored.Key, registration.Stored.ModRevision);
        var deleted = await client.KeyValues
            .When(onlyIfUnchanged ? Condition.ModRevision(key, Comparison.Equal, revision) : Condition.Exists(key))
            .Then(Operation.DeleteRange(Registration.TimersOf(key), new DeleteOptions { ReturnPrevious = true }), Operation.Delete(key))
            .CommitAsync(cancellationToken);
        if (!deleted.Succeeded)
        {
            return 0;
        }

        await RevokeAsync(client, ((DeleteResult)deleted.Results[0]).Previous, cancellationToken);
        return deleted.Revision;
    }

    private static async Task<(List<Operation> Changes, List<KeyValue> Ended)> PlanTimersAsync(
        CoordinationClient client, Key key, RegistrationDraft draft, IReadOnlyList<KeyValue> timers, CancellationToken cancellationToken)
    {
        var running = draft.Section.Checks.Where(static check => check is { TtlSeconds: > 0, Status: < InstanceHealth.Critical })
            .ToLookup(check => Registration.TimerOf(key, check.Id));
        List<KeyValue> ended = [.. timers.Where(timer => !running.Contains(timer.Key))];
        List<Operation> changes = [.. ended.Select(static timer => Operation.Delete(timer.Key))];
        foreach (var check in running.Select(static same => same.First()).Where(check => draft.Restarted.Contains(check.Id)))
        {
            var timer = Registration.TimerOf(key, check.Id);
            var lease = await client.Leases.GrantReservedAsync(TimeSpan.FromSeconds(check.TtlSeconds), cancellationToken);
            changes.Add(Operation.Put(timer, default, new PutOptions { Lease = lease.Id }));
            ended.AddRange(timers.Where(old => old.Key == timer));
        }

        return (changes, ended);
    }

    /// <summary>Ends old timers. An agent with a stale copy then fails to renew them, and reads the new state.</summary>
    private static async Task RevokeAsync(CoordinationClient client, IEnumerable<KeyValue> timers, CancellationToken cancellationToken)
    {
        foreach (var timer in timers)
        {
            try
            {
                await client.Leases.RevokeAsync(timer.Lease, cancellationToken);
            }
            catch (CoordinationException)
            {
                // The change itself has succeeded, and the lease expires without renewals.
            }
        }
    }
}
