using System.Collections.Immutable;
using Coordination.Client;
using Microsoft.Extensions.Logging;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;
using Suspects = System.Collections.Immutable.ImmutableHashSet<(string Service, string Id)>;

namespace Coordination.Discovery;

/// <summary>
/// Checks the registered instances that declare a check, and writes changes of their health to the registry. The members of a cluster share
/// the instances. One loop has all state.
/// </summary>
/// <remarks>
/// <para>An instance becomes critical in these steps:</para>
/// <para>1. The responsible member counts as many failures as the check demands, and reports the instance to the other members.</para>
/// <para>2. The confirming member checks the instance. If that fails too, it writes the health.</para>
/// <para>3. The responsible member sees the change, and ends its report.</para>
/// <para>If only one of them cannot reach the instance, the report stays, and nothing else is written.</para>
/// </remarks>
internal sealed partial class HealthChecker(
    CoordinationClient client, string member, RegistrySource source, ICheckProbe probe, TimeProvider time, ILogger logger)
{
    /// <summary>The number of usable instances from which on a silent majority means that the network of this member fails.</summary>
    private const int DoubtMin = 4;

    /// <summary>The largest number of simultaneous changes. Others wait for the next tick.</summary>
    private const int WritesMax = 100;

    private static readonly TimeSpan TickInterval = TimeSpan.FromMilliseconds(250);
    private static readonly ProbeResult Doubted = ProbeResult.NotChecked("most instances do not reply to the member; check its network");

    private readonly CheckMembers _members = new(client, member, time, logger);
    private readonly CheckRunner _runner = new(probe, time, Random.Shared);
    private readonly ServiceRegistry _registry = new(client.Root);
    private ImmutableSortedDictionary<string, Instances> _services = RegistryContent.Unknown.Services;
    private ImmutableSortedDictionary<string, Suspects>? _assigned;
    private volatile bool _isDoubtful;
    private string? _logged;

    /// <summary>Gets a value that indicates whether this member ignores timeouts because it suspects its own network.</summary>
    public bool IsDoubtful => _isDoubtful;

    /// <summary>Runs checks until it is cancelled.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var taking = _members.RunAsync(cancellationToken);
        using var timer = new PeriodicTimer(TickInterval, time);
        try
        {
            while (await timer.WaitForNextTickAsync(cancellationToken).ConfigureAwait(false))
            {
                try
                {
                    var members = _members.Current;
                    Assign(source().Services, members);
                    await _runner.TickAsync().ConfigureAwait(false);
                    await ReportAsync(members).ConfigureAwait(false);
                }
                catch (Exception fault)
                {
                    // Any client can write to the registry. An unexpected value must neither end the checks nor the member.
                    LogOnce(fault.Message, () => Log.Failed(logger, fault));
                }
            }
        }
        finally
        {
            await taking.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Finds the instances that this member checks. Looks only at services that have changed, unless the members have.</summary>
    private void Assign(ImmutableSortedDictionary<string, Instances> services, ImmutableSortedDictionary<string, Suspects> members)
    {
        var isSame = ReferenceEquals(members, _assigned);
        if (isSame && ReferenceEquals(services, _services))
        {
            return;
        }

        foreach (var (service, instances) in _services)
        {
            var current = services.GetValueOrDefault(service, Instances.Empty);
            if (!ReferenceEquals(current, instances))
            {
                foreach (var id in instances.Keys.Where(id => !current.ContainsKey(id)))
                {
                    _runner.Remove((service, id));
                }
            }
        }

        foreach (var (service, instances) in services)
        {
            var before = _services.GetValueOrDefault(service, Instances.Empty);
            if (isSame && ReferenceEquals(before, instances))
            {
                continue;
            }

            foreach (var instance in instances.Values)
            {
                if (!isSame || !ReferenceEquals(before.GetValueOrDefault(instance.Id), instance))
                {
                    Assign(instance, members);
                }
            }
        }

        (_services, _assigned) = (services, members);
    }

    private void Assign(ServiceInstance instance, ImmutableSortedDictionary<string, Suspects> members)
    {
        var name = (instance.Service, instance.Id);
        if (!instance.IsUnconfirmed && FindTargets(instance) is [_, ..] targets)
        {
            var (responsible, confirming) = CheckRoles.Find(instance.Service, instance.Id, members.Keys);
            var isConfirmation = confirming == member && members[responsible!].Contains(name);
            if (responsible == member || isConfirmation)
            {
                _runner.Set(instance, targets, isConfirmation);
                return;
            }
        }

        _runner.Remove(name);
    }

    private static CheckTarget[] FindTargets(ServiceInstance instance) =>
    [
        .. CheckDefinition.FindAll(instance.Metadata).Where(static check => check.IsForMembers)
            .Select(check => new CheckTarget(check.Address ?? instance.Address, check.Port ?? instance.Port, check)),
    ];

    /// <summary>Writes new results to the registry, or reports them to the confirming members.</summary>
    private async ValueTask ReportAsync(ImmutableSortedDictionary<string, Suspects> members)
    {
        FindDoubt();
        List<(string Service, string Id)> suspects = [];
        var writing = 0;
        foreach (var instance in _runner.Instances)
        {
            if (instance.Writing is { IsCompleted: true } written)
            {
                instance.EndWriting(await written.ConfigureAwait(false));
            }

            writing += instance.Writing is null ? 0 : 1;
            if (instance.Writing is not null || FindNews(instance) is not { } news)
            {
                continue;
            }

            var takesOut = news.Health == InstanceHealth.Critical && instance.IsRegisteredAsUsable;
            if (!takesOut && instance.IsConfirmation)
            {
                continue;
            }

            if (takesOut && !instance.IsConfirmation && members.Count > 1)
            {
                suspects.Add((instance.Instance.Service, instance.Instance.Id));
                continue;
            }

            if (writing < WritesMax)
            {
                writing++;
                instance.Writing = WriteAsync(instance.Instance, instance.Targets, news);
            }
        }

        _members.Report(suspects, _isDoubtful);
    }

    /// <summary>Returns the result to write. An instance that stays usable only because of the doubt gets a note that says so.</summary>
    private ProbeResult? FindNews(CheckedInstance instance)
    {
        var isKept = _isDoubtful
            && instance is { IsSilent: true, IsRegisteredAsUsable: true, News: not { Health: InstanceHealth.Critical } };
        return !isKept ? instance.News : instance.Instance.Note != Doubted.Text ? Doubted : null;
    }

    /// <summary>
    /// Finds out whether most instances that clients can use do not reply here. Then the network of this member is the likely cause, and
    /// silence must take no instance out. A refused connection or a response proves that the network works, and always counts.
    /// </summary>
    private void FindDoubt()
    {
        var (usable, failing) = (0, 0);
        foreach (var instance in _runner.Instances)
        {
            if (instance is { IsRegisteredAsUsable: true, HasResult: true })
            {
                usable++;
                failing += instance.IsSilent ? 1 : 0;
            }
        }

        var isDoubtful = usable >= DoubtMin && failing * 2 > usable;
        if (isDoubtful && !_isDoubtful)
        {
            Log.MostFail(logger, failing, usable);
        }

        _isDoubtful = isDoubtful;
        if (isDoubtful)
        {
            // When the network works again, the results improve one after another. The instances whose turn comes last have not failed.
            foreach (var instance in _runner.Instances)
            {
                instance.ForgetSilence();
            }
        }
    }

    /// <summary>Writes a result, unless the instance has another address or check now.</summary>
    /// <returns>The registration; null if the write failed.</returns>
    private async Task<ServiceInstance?> WriteAsync(ServiceInstance instance, IEnumerable<CheckTarget> targets, ProbeResult result)
    {
        try
        {
            return await _registry.UpdateAsync(
                instance.Service, instance.Id,
                current => FindTargets(current).SequenceEqual(targets)
                    ? current with { Health = result.Health ?? current.Health, Note = result.Text }
                    : current).ConfigureAwait(false);
        }
        catch (CoordinationException failure)
        {
            LogOnce(failure.Message, () => Log.CannotWrite(logger, instance.Service, instance.Id, failure.Message));
            return null;
        }
    }

    /// <summary>Logs a problem, unless it is the last one that was logged: it can concern thousands of instances.</summary>
    private void LogOnce(string problem, Action log)
    {
        if (Interlocked.Exchange(ref _logged, problem) != problem)
        {
            log();
        }
    }

    private static partial class Log
    {
        [LoggerMessage(EventId = 7233, Level = LogLevel.Error, Message = "health checks failed unexpectedly; continuing")]
        public static partial void Failed(ILogger logger, Exception fault);

        [LoggerMessage(
            EventId = 7231, Level = LogLevel.Warning,
            Message = "{Failing} of {Instances} instances do not reply to their health checks here; assuming that the network of this "
                + "member is the problem, and keeping them in the registry")]
        public static partial void MostFail(ILogger logger, int failing, int instances);

        [LoggerMessage(
            EventId = 7232, Level = LogLevel.Warning,
            Message = "cannot write the health of instance {Id} of service {Service}; retrying after the next check, and not logging "
                + "the same problem again. {Reason}")]
        public static partial void CannotWrite(ILogger logger, string service, string id, string reason);
    }
}
