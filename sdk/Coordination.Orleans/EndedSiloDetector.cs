using System.Net;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;
using Orleans;
using Orleans.Configuration;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Declares silos dead whose processes have ended, without waiting for Orleans' probes. A silo has ended if its port refuses connections,
/// and it does not answer a question in the store. A firewall can cause the first, but not the second. A silo checks all others before it
/// joins, and later those on a machine to which a connection was closed. Thread-safe.
/// </summary>
internal sealed partial class EndedSiloDetector(
    ProviderStore store, IMembershipTable table, IClusterMembershipService membership, ILocalSiloDetails self, IFatalErrorHandler fatal,
    IOptions<ClusterMembershipOptions> options, ILogger<EndedSiloDetector> logger) : ILifecycleParticipant<ISiloLifecycle>, IDisposable
{
    /// <summary>The pauses before the checks of a port. A process that ends can close its connections before its port.</summary>
    private static readonly TimeSpan[] Pauses = [TimeSpan.Zero, TimeSpan.FromMilliseconds(100), TimeSpan.FromSeconds(1)];

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);
    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(500);

    /// <summary>A silo that starts has seen no connection end, so it also waits for silos whose watch was just interrupted.</summary>
    private static readonly TimeSpan StartAnswerMin = 2 * MembershipWatch.RetryDelay;

    /// <summary>The time for an answer if a firewall may be the cause. The other silo may first have to leave a frozen server.</summary>
    private static readonly TimeSpan IsolatedAnswerMax = TimeSpan.FromSeconds(8);

    private readonly MembershipWatch _watch = new(store, self.SiloAddress, membership, fatal, logger);
    private readonly CancellationTokenSource _leaving = new();
    private readonly CancellationTokenSource _stopping = new();
    private volatile bool _isActive;

    /// <summary>Gets the time for an answer: half a second by default, and longer for clusters that expect slow silos.</summary>
    private TimeSpan AnswerMax => options.Value.ProbeTimeout / 10;

    public void Participate(ISiloLifecycle lifecycle)
    {
        // Before the silo opens its port, and after it has closed it.
        lifecycle.Subscribe(
            nameof(EndedSiloDetector), ServiceLifecycleStage.RuntimeInitialize - 2,
            onStart: starting =>
            {
                _ = Task.Run(() => _watch.AnswerQuestionsAsync(_stopping.Token), starting);
                return Task.Run(() => CheckAllAsync(starting), starting);
            },
            onStop: _ => _stopping.CancelAsync());
        lifecycle.Subscribe(
            nameof(MembershipWatch), ServiceLifecycleStage.Active,
            onStart: starting =>
            {
                _isActive = true;
                _ = Task.Run(() => _watch.LoadVersionsAsync(_leaving.Token), starting);
                return Task.CompletedTask;
            },
            onStop: _ => _leaving.CancelAsync());
    }

    /// <summary>
    /// Checks the other silos of a machine in the background. The port of an inbound connection does not identify one. If no silo has the
    /// address, it is that of another interface or of a router, and all silos are checked.
    /// </summary>
    public void CheckSilosOn(IPAddress? machine)
    {
        if (!_isActive || _leaving.IsCancellationRequested)
        {
            return;
        }

        var silos = membership.CurrentSnapshot.Members.Values.Where(silo => !silo.SiloAddress.Equals(self.SiloAddress)).ToList();
        var local = silos.FindAll(silo => silo.SiloAddress.Endpoint.Address.MapToIPv6().Equals(machine?.MapToIPv6()));
        foreach (var silo in (local.Count > 0 ? local : silos).Where(static silo => silo.Status == SiloStatus.Active))
        {
            _ = Task.Run(() => CheckAsync(silo.SiloAddress, _leaving.Token));
        }
    }

    public void Dispose()
    {
        _leaving.Cancel();
        _stopping.Cancel();
    }

    private static async Task<bool> RefusesConnectionsSoonAsync(SiloAddress silo, CancellationToken stopping)
    {
        foreach (var pause in Pauses)
        {
            await Task.Delay(pause, stopping).ConfigureAwait(false);
            if (await SiloPort.RefusesConnectionsAsync(silo.Endpoint, stopping).ConfigureAwait(false))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>A silo that joins waits until all active silos respond. Those of killed processes never do.</summary>
    private async Task CheckAllAsync(CancellationToken starting)
    {
        var answerMax = AnswerMax > StartAnswerMin ? AnswerMax : StartAnswerMin;
        try
        {
            var silos = (await table.ReadAllAsync(starting).ConfigureAwait(false)).Members
                .Where(static row => row.Item1.Status != SiloStatus.Dead).Select(static row => row.Item1.SiloAddress).ToList();

            // A store that has just started with the silos can change its leader. A silo that is skipped costs several probe timeouts.
            await Task.WhenAll(silos.Select(silo => Retry.UntilAnsweredAsync(_ => CheckOneAsync(silo, silos), starting)))
                .ConfigureAwait(false);
        }
        catch (CoordinationException failure)
        {
            // Orleans waits for the store, and then probes the silos.
            LogStartFailed(failure.Message);
        }

        async Task<bool> CheckOneAsync(SiloAddress silo, List<SiloAddress> all)
        {
            // Orleans would declare an earlier silo with this address dead in any case.
            if (await SiloPort.RefusesConnectionsAsync(silo.Endpoint, starting).ConfigureAwait(false)
                && (self.SiloAddress.IsSuccessorOf(silo) || !await AnswersAsync(silo, all, answerMax, starting).ConfigureAwait(false)))
            {
                await DeclareDeadAsync(silo, static (_, _) => true, starting).ConfigureAwait(false);
                return true;
            }

            return false;
        }
    }

    /// <summary>Repeats a failed check, because the process that has ended can have been the leader of the store.</summary>
    private async Task CheckAsync(SiloAddress silo, CancellationToken stopping)
    {
        while (!stopping.IsCancellationRequested && membership.CurrentSnapshot.GetSiloStatus(silo) == SiloStatus.Active)
        {
            try
            {
                List<SiloAddress> active = [.. membership.CurrentSnapshot.Members.Values
                    .Where(static other => other.Status == SiloStatus.Active).Select(static other => other.SiloAddress)];
                if (await RefusesConnectionsSoonAsync(silo, stopping).ConfigureAwait(false)
                    && !await AnswersAsync(silo, active, AnswerMax, stopping).ConfigureAwait(false))
                {
                    await DeclareDeadAsync(silo, AreBothActive, stopping).ConfigureAwait(false);
                }

                return;
            }
            catch (Exception failure)
            {
                // The store is unavailable, or this silo stops. Orleans' own probes continue.
                LogFailed(silo, failure.Message);
                await Task.Delay(Backoff.Spread(RetryDelay), stopping).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
        }
    }

    /// <summary>A silo that is stopping writes its own status, and a silo that was declared dead must not declare others.</summary>
    private bool AreBothActive(MembershipTableData all, MembershipEntry entry) =>
        entry.Status == SiloStatus.Active && all.TryGet(self.SiloAddress) is { Item1.Status: SiloStatus.Active };

    /// <summary>
    /// Writes a key that the <see cref="MembershipWatch"/> of a running silo deletes. Several silos can ask at once. A full store accepts
    /// neither a lease nor a single put, so the key is written by a transaction, and is deleted when its silo is dead.
    /// </summary>
    private async Task<bool> AnswersAsync(SiloAddress silo, List<SiloAddress> all, TimeSpan answerMax, CancellationToken stopping)
    {
        var isolated = IsIsolatedAsync(all, stopping);
        var key = MembershipSnapshot.QuestionKey(store.Prefix, silo);
        var asked = await store.KeyValues.When(Condition.Exists(MembershipSnapshot.SiloKey(store.Prefix, silo)))
            .Then(Operation.Put(key, self.SiloAddress.ToParsableString())).CommitAsync(stopping).ConfigureAwait(false);
        for (var waited = TimeSpan.Zero;
            waited < answerMax || (waited < IsolatedAnswerMax && await isolated.ConfigureAwait(false));
            waited += PollInterval)
        {
            await Task.Delay(PollInterval, stopping).ConfigureAwait(false);
            var question = (await store.KeyValues.GetAsync(key, cancellationToken: stopping).ConfigureAwait(false)).KeyValue;
            if (question is null || question.CreateRevision > asked.Revision)
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Returns whether all other silos refuse connections. The cause can then be a firewall, and a mistake would stop the whole cluster.
    /// Of two active silos, one would survive that.
    /// </summary>
    private async Task<bool> IsIsolatedAsync(List<SiloAddress> all, CancellationToken stopping)
    {
        var others = all.FindAll(silo => !silo.Endpoint.Equals(self.SiloAddress.Endpoint));
        if (others.Count < (_isActive ? 2 : 1))
        {
            return false;
        }

        foreach (var silo in others)
        {
            if (!await SiloPort.RefusesConnectionsAsync(silo.Endpoint, stopping).ConfigureAwait(false))
            {
                return false;
            }
        }

        return true;
    }

    private async Task DeclareDeadAsync(
        SiloAddress silo, Func<MembershipTableData, MembershipEntry, bool> isAllowed, CancellationToken stopping)
    {
        while (await table.ReadAllAsync(stopping).ConfigureAwait(false) is var all
            && all.TryGet(silo) is ({ Status: not SiloStatus.Dead } entry, var etag))
        {
            if (!isAllowed(all, entry))
            {
                return;
            }

            entry.Status = SiloStatus.Dead;
            entry.AddSuspector(self.SiloAddress, DateTime.UtcNow);
            if (await table.UpdateRowAsync(entry, etag, all.Version.Next(), stopping).ConfigureAwait(false))
            {
                LogEnded(silo, entry.SiloName);
                break;
            }
        }

        await store.KeyValues.DeleteAsync(MembershipSnapshot.QuestionKey(store.Prefix, silo), cancellationToken: stopping)
            .ConfigureAwait(false);
    }

    [LoggerMessage(EventId = 41, Level = LogLevel.Information, Message = "declared {Silo} ({Name}) dead, because its process has ended")]
    private partial void LogEnded(SiloAddress silo, string name);

    [LoggerMessage(EventId = 42, Level = LogLevel.Debug, Message = "could not check whether the process of {Silo} has ended ({Reason})")]
    private partial void LogFailed(SiloAddress silo, string reason);

    [LoggerMessage(EventId = 44, Level = LogLevel.Debug, Message = "could not check for ended processes before joining ({Reason})")]
    private partial void LogStartFailed(string reason);
}
