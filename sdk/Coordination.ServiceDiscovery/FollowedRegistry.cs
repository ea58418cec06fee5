using System.Net.Http;
using System.Runtime;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// The services that the application's requests name, each followed once for all HTTP clients. They outlast the providers of .NET's service
/// discovery, which are disposed after some seconds without requests, so that known instances stay in use while the registry is away.
/// Thread-safe.
/// </summary>
internal sealed class FollowedRegistry(
    CoordinationClient client, string prefix, ILogger logger, TimeProvider time, CoordinationServiceDiscoveryOptions? options = null)
    : IDisposable
{
    /// <summary>The time after which a request for a service fails whose instances are unknown.</summary>
    public static readonly TimeSpan AnswerMax = TimeSpan.FromSeconds(3);

    /// <summary>The time after which a name with a dot counts as one of DNS. It is rarely a service, so it must not wait.</summary>
    public static readonly TimeSpan DomainAnswerMax = TimeSpan.FromMilliseconds(500);

    /// <summary>The number of services that are followed although no provider uses them.</summary>
    public const int UnusedMax = 1000;

    private readonly Lock _lock = new();
    private readonly Dictionary<string, FollowedService> _services = new(StringComparer.Ordinal);
    private readonly FollowedSites _sites = new(client, prefix, options ?? new(), logger, time);
    private readonly CancellationTokenSource _stopping = new();
    private readonly HashSet<string?> _overridden = [];
    private readonly SavedServices? _saved = options?.StateFile is { Length: > 0 } path
        ? new(prefix == ServiceRegistry.PrefixDefault ? path : $"{path}.{Uri.EscapeDataString(prefix)}", logger, time)
        : null;

    private SplitFollower? _splits;

    /// <summary>Gets the function that returns how long the process has compiled code.</summary>
    public Func<TimeSpan> GetCompilationTime { get; init; } = static () => JitInfo.GetCompilationTime();

    public TimeProvider Time => time;

    private string Description => $"The registry '{prefix}' at {string.Join(", ", client.Endpoints)}";

    /// <summary>Returns the service, and begins to follow it if necessary. The caller must close it.</summary>
    public FollowedService Open(string name)
    {
        lock (_lock)
        {
            if (!_services.TryGetValue(name, out var service))
            {
                _splits ??= StartLoops();
                service = new FollowedService(client.Root, prefix, name, _sites, _splits, _saved, logger, time, GetCompilationTime);
                _services.Add(name, service);
            }

            service.Users++;
            return service;
        }
    }

    /// <summary>Ends the use by one provider. Domains that are no services, such as those of a crawler, are then forgotten.</summary>
    public void Close(FollowedService service)
    {
        lock (_lock)
        {
            service.Users--;
            var isKept = !service.IsDomain || service.State.Instances is { Count: > 0 };
            if (service.Users > 0 || (isKept && _services.Values.Count(static other => other.Users == 0) <= UnusedMax))
            {
                return;
            }

            _services.Remove(service.Name);
        }

        service.Dispose();
    }

    /// <summary>
    /// Returns what is known of a service. Waits for the first answer, but only for a short time after the registry stopped answering.
    /// </summary>
    /// <exception cref="HttpRequestException">The instances are unknown, and DNS does not know the name.</exception>
    public async Task<ServiceState> GetStateAsync(FollowedService service, CancellationToken cancellationToken)
    {
        var state = service.State;
        while (!state.IsAnswered && FindWait(service.IsDomain ? DomainAnswerMax : AnswerMax) is { Ticks: > 0 } wait)
        {
            using var either = CancellationTokenSource.CreateLinkedTokenSource(state.Replaced.Token, cancellationToken);
            await Task.Delay(Durations.TimerDue(wait), time, either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            state = service.State;
        }

        if (!state.IsAnswered)
        {
            // Only now, because other services can have the saved addresses.
            service.Restore();
            state = service.State;
        }

        if (state.Instances is [] && !service.IsDomain)
        {
            // Just after the start, another site may still answer with instances.
            await _sites.Loaded.WaitAsync(cancellationToken).ConfigureAwait(false);
            state = service.State;
        }

        return state.Instances is not null || service.IsDomain ? state : throw Unknown(service.Name, state.Refusal);
    }

    /// <summary>Returns a message if the registry has no usable instance of a service; otherwise null.</summary>
    public string? FindMissing(string name)
    {
        lock (_lock)
        {
            var hint = FindByRoleLocked(name)?.State is { HasElection: false, Instances.Count: > 0 }
                ? " The instances of the service take part in no election."
                : null;
            return _services.GetValueOrDefault(name)?.State.Instances is { Count: 0 }
                ? $"{Description} has no usable instance of '{name}', and DNS does not know the name.{hint}"
                : null;
        }
    }

    /// <summary>Returns the state of a service if a host name refers to its leader; otherwise null.</summary>
    public ServiceState? FindElected(string name)
    {
        lock (_lock)
        {
            return RoleName.Find(name)?.Role == InstanceRole.Leader && FindByRoleLocked(name)?.State is { HasElection: true } state
                ? state
                : null;
        }
    }

    /// <summary>Records whether an earlier provider, such as the configuration, has the addresses for a URL.</summary>
    public void SetOverridden(ServiceEndpointQuery query, bool isOverridden)
    {
        lock (_lock)
        {
            _ = isOverridden ? _overridden.Add(query.ToString()) : _overridden.Remove(query.ToString());
        }
    }

    /// <summary>Returns the service and the role to which a provider has resolved a URL; null for none.</summary>
    public (FollowedService Service, RoleName? Role)? Find(ServiceEndpointQuery query)
    {
        lock (_lock)
        {
            return _overridden.Contains(query.ToString()) ? null
                : FindByRoleLocked(query.ServiceName) is { } elected ? (elected, RoleName.Find(query.ServiceName))
                : _services.GetValueOrDefault(query.ServiceName) is { State.Instances.Count: > 0 } named ? (named, null)
                : null;
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _sites.Dispose();
        _stopping.Cancel();
        _saved?.Flush();
        lock (_lock)
        {
            foreach (var service in _services.Values)
            {
                service.Dispose();
            }

            _services.Clear();
        }
    }

    private SplitFollower StartLoops()
    {
        var splits = new SplitFollower(client.Root, prefix, time, logger);
        _ = Task.Run(() => Task.WhenAll(splits.RunAsync(_stopping.Token), _saved?.RunAsync(_stopping.Token) ?? Task.CompletedTask));
        _ = Task.Run(() => new ClaimWatch(client.Root, prefix, Claim, time).RunAsync(logger, _stopping.Token));
        return splits;
    }

    private void Claim(ServiceInstance instance)
    {
        FollowedService[] services;
        lock (_lock)
        {
            services = [.. _services.Values];
        }

        Array.ForEach(services, service => service.Observed.Guard.Claim(instance));
    }

    /// <summary>Returns the service of a host name such as <c>leader.orders</c>, if a provider has resolved that name by role.</summary>
    private FollowedService? FindByRoleLocked(string name) =>
        RoleName.Find(name) is { } role && _services.GetValueOrDefault(name) is { State.Instances: null or [] }
            ? _services.GetValueOrDefault(role.Service)
            : null;

    /// <summary>Returns the rest of a time that began with the oldest request that the registry has not answered.</summary>
    private TimeSpan FindWait(TimeSpan max)
    {
        lock (_lock)
        {
            var silence = _services.Values.Where(static service => !service.State.IsAnswered)
                .Select(static service => service.Silence).DefaultIfEmpty().Max();
            return max - silence;
        }
    }

    /// <summary>HTTP clients, gRPC and handlers for retries treat this exception like a failure of DNS.</summary>
    private HttpRequestException Unknown(string service, Exception? refusal)
    {
        return new HttpRequestException(
            HttpRequestError.NameResolutionError,
            refusal is null
                ? $"{Description} does not respond, so the instances of '{service}' are unknown. Check that the coordinator runs."
                : $"{Description} does not return the instances of '{service}': {refusal.Message}",
            refusal);
    }
}
