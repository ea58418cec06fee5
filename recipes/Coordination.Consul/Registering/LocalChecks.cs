using System.Net;

namespace Coordination.Consul;

/// <summary>
/// Runs the loopback checks of this machine's services, which the members cannot reach. Each result is sent as a heartbeat.
/// </summary>
internal sealed class LocalChecks(CatalogCopy catalog, ConsulOptions options)
{
    /// <summary>The time by which a result may be late, for example while the agent restarts.</summary>
    private static readonly TimeSpan LateMax = TimeSpan.FromSeconds(15);

    private readonly NetworkProbe _probe = new(new CheckNetworks([IPNetwork.Parse("127.0.0.0/8"), IPNetwork.Parse("::1/128")]));

    /// <summary>Converts a check so that the local agent runs it instead of the members.</summary>
    public static Check Take(Check check, string host)
    {
        var probe = new Dictionary<string, string>(check.Probe!) { [CheckDefinition.AddressKey] = host };
        var definition = CheckDefinition.Find(probe)!;
        var ttl = definition.Interval + definition.Timeout + LateMax;
        return check with { Probe = null, LocalProbe = probe, TtlSeconds = (long)Math.Ceiling(ttl.TotalSeconds) };
    }

    /// <summary>Runs until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        Dictionary<LocalCheck, CancellationTokenSource> running = [];
        try
        {
            while (true)
            {
                using var subscription = catalog.Copy.Changes.Subscribe(static _ => true);
                var wanted = List().ToHashSet();
                foreach (var (check, stop) in running.Where(pair => !wanted.Contains(pair.Key)).ToList())
                {
                    running.Remove(check);
                    await stop.CancelAsync();
                }

                foreach (var check in wanted.Where(check => !running.ContainsKey(check)))
                {
                    _ = RepeatAsync(check, (running[check] = new CancellationTokenSource()).Token);
                }

                await subscription.Changed.WaitAsync(cancellationToken);
            }
        }
        finally
        {
            await Task.WhenAll(running.Values.Select(static stop => stop.CancelAsync()));
        }
    }

    private IEnumerable<LocalCheck> List() =>
        from one in catalog.Copy.Current?.GetOnMachine(options.Machine) ?? []
        from check in one.Checks
        let definition = CheckDefinition.Find(check.LocalProbe ?? [])
        where definition is { Address: not null, Port: not null }
        select new LocalCheck(
            one.Stored.Key, one.Stored.CreateRevision, check.Id, new CheckTarget(definition.Address!, definition.Port!.Value, definition));

    private async Task RepeatAsync(LocalCheck check, CancellationToken cancellationToken)
    {
        var definition = check.Target.Definition;
        using var timer = new PeriodicTimer(definition.Interval);
        var (last, streak) = (InstanceHealth.Critical, 0);
        do
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(definition.Timeout);
            var result = await _probe.RunAsync(check.Target, limit.Token);
            var health = result.Health ?? InstanceHealth.Critical;
            (last, streak) = (health, health == last ? streak + 1 : 1);
            var counts = streak >= (health == InstanceHealth.Critical ? definition.Failures : definition.Successes);
            try
            {
                await ReportAsync(check, counts ? health : null, result.Text, cancellationToken);
            }
            catch (Exception failure) when (failure is CoordinationException or ConsulException)
            {
                // The store is unavailable, or the check was removed. If reports keep failing, the check expires.
            }
        }
        while (await timer.WaitForNextTickAsync(cancellationToken));
    }

    /// <summary>Reports a status. Null repeats the current status, for a result that has not reached its threshold.</summary>
    private async Task ReportAsync(LocalCheck check, InstanceHealth? health, string output, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        var known = catalog.Copy.Current?.GetRange(KeyRange.Of(check.Instance)).FirstOrDefault();
        if (known?.Checks.FirstOrDefault(other => other.Id == check.Id) is not { } registered)
        {
            return;
        }

        var status = health ?? registered.Status;
        var needsOutput = health is not null && registered.Output is null;
        if (needsOutput || !await TimedChecks.TryRenewAsync(
            known, check.Id, status, (_, lease) => options.Client.Leases.RenewAsync(lease, cancellationToken)))
        {
            await catalog.Registrar.ChangeAsync(
                options.Client, check.Instance, current => TimedChecks.SetStatus(current, check.Id, status, output), cancellationToken);
        }
    }

    private sealed record LocalCheck(Key Instance, long Created, string Id, CheckTarget Target);
}
