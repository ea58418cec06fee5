using System.Net;
using System.Net.Sockets;
using System.Diagnostics;
using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>The instance of one run of the program. It registers in the background when the check passes. One caller.</summary>
[SupportedOSPlatform("linux")]
internal sealed class ProgramInstance : IAsyncDisposable
{
    /// <summary>The time after which coordctl logs that it is still waiting for the health check.</summary>
    private static readonly TimeSpan QuietStart = TimeSpan.FromSeconds(3);

    /// <summary>The timeout for marking the instance as draining.</summary>
    private static readonly TimeSpan MarkMax = TimeSpan.FromSeconds(3);

    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _critical = new();
    private readonly CoordinationClient _client;
    private readonly RunSettings _settings;
    private readonly RunLog _log;
    private readonly Task _registering;
    private ServiceRegistration? _registration;

    /// <param name="client">The client.</param>
    /// <param name="settings">The settings. Without a service, nothing is registered.</param>
    /// <param name="leadership">The leadership to announce; null for none.</param>
    /// <param name="log">The log.</param>
    /// <param name="ready">Called when the instance is registered.</param>
    public ProgramInstance(CoordinationClient client, RunSettings settings, Leadership? leadership, RunLog log, Action<string> ready)
    {
        (_client, _settings, _log) = (client, settings, log);
        _registering = settings.Instance is { } instance ? RegisterAsync(instance, leadership, ready) : Task.CompletedTask;
    }

    /// <summary>Gets a token that is cancelled when the registered instance becomes critical for the first time.</summary>
    public CancellationToken Critical => _critical.Token;

    /// <summary>Gets or sets what the service's timeline shows if the instance ends without a drain.</summary>
    public RevocationReason? Failure { get; set; }

    /// <summary>Drains and deregisters the instance. Failures only shorten the wait.</summary>
    public async Task DrainAsync(CancellationToken cancellationToken)
    {
        await _stop.CancelAsync();
        await _registering;
        if (_registration is { } registration)
        {
            if (!cancellationToken.IsCancellationRequested)
            {
                _log.Write($"draining {NameOf(registration.Instance)}");
            }

            await registration.MarkAndDrainAsync(_settings.DrainTime, MarkMax, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <summary>Deregisters the instance immediately.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _registering;
        if (_registration is { } registration)
        {
            registration.Explain(Failure);
            await registration.DisposeAsync();
        }

        _stop.Dispose();
        _critical.Dispose();
    }

    private static string NameOf(ServiceInstance instance) => $"{instance.Service}/{instance.Id}";

    private async Task RegisterAsync(ServiceInstance instance, Leadership? leadership, Action<string> ready)
    {
        try
        {
            await _log.RetryAsync($"register {NameOf(instance)}", token => TryRegisterAsync(instance, token), _stop.Token);
            if (leadership is not null)
            {
                await _log.RetryAsync($"announce the leadership of {NameOf(instance)}", AnnounceAsync, _stop.Token);
            }

            var text = $"registered {NameOf(instance)} at {_registration!.Instance.Address}:{instance.Port}";
            _log.Write(text);
            ready(text);
        }
        catch (Exception end) when (end is OperationCanceledException or LockLostException)
        {
            // The program stops.
        }

        async Task<bool> AnnounceAsync(CancellationToken token)
        {
            await _registration!.AnnounceLeadershipAsync(leadership, token);
            return true;
        }
    }

    private async Task<ServiceRegistration> TryRegisterAsync(ServiceInstance instance, CancellationToken cancellationToken)
    {
        if (instance.Address.Length == 0)
        {
            instance = instance with { Address = await GetAddressAsync(cancellationToken) };
        }

        var options = new RegistrationOptions { TimeToLive = _settings.TimeToLive, DrainTimeout = _settings.DrainTimeout };
        if (_settings.Check is not null)
        {
            var check = new ProgramCheck(_settings, instance) { Changed = OnHealthChanged };
            await AwaitCheckAsync(check, cancellationToken);
            options = options with { Checks = [check] };
        }

        // Proxies can use the instance before the response arrives. A stop waits briefly for it, so that the instance still drains.
        using var limit = new CancellationTokenSource();
        await using var stop = cancellationToken.Register(() => limit.CancelAfter(TimeSpan.FromSeconds(1)));
        return _registration = await new ServiceRegistry(_client.Root).RegisterAsync(instance, options, limit.Token);
    }

    /// <summary>A loopback address causes only a warning, because the program may listen on no other.</summary>
    private async Task<string> GetAddressAsync(CancellationToken cancellationToken)
    {
        var address = await _client.GetLocalAddressAsync(cancellationToken: cancellationToken);
        if (IPAddress.IsLoopback(address) && await _client.FindNetworkAddressAsync(AddressFamily.Unspecified, cancellationToken) is { } own)
        {
            _log.Write($"other machines cannot reach {address}; if the program listens on {own}, add --address={own}");
        }

        return address.ToString();
    }

    private void OnHealthChanged(HealthReport report)
    {
        var isCritical = report.Health == InstanceHealth.Critical;
        _log.Write(isCritical ? $"the check fails: {report.Note}" : "the check passes again");
        if (isCritical)
        {
            _ = _critical.CancelAsync();
        }
    }

    private async Task AwaitCheckAsync(ProgramCheck check, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        string? logged = null;
        while (await check.ProbeAsync(cancellationToken) is { Health: InstanceHealth.Critical, Note: var reason })
        {
            var waited = Stopwatch.GetElapsedTime(began);
            if (waited > QuietStart && reason != logged)
            {
                _log.Write($"not registered yet, because the check of {check.Server.Host}:{check.Server.Port} fails: {logged = reason}");
            }

            // Poll often at first, because requests for a new leader wait until it is registered.
            await Task.Delay(waited < QuietStart ? TimeSpan.FromMilliseconds(20) : TimeSpan.FromMilliseconds(250), cancellationToken);
        }
    }
}
