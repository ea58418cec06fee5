using System.Diagnostics.Metrics;

namespace Coordination.Proxy;

/// <summary>Runs automatic certificates. It starts before the ports open, and delays that until the certificates are loaded.</summary>
internal sealed class AcmeService(
    CertificateStore store, ServedCertificates served, CertificateRenewer renewer, CertificateStatus status, AppliedConfig applied,
    ProxySettings settings, IHostApplicationLifetime lifetime, IMeterFactory meters, TimeProvider time) : BackgroundService
{
    private readonly TaskCompletionSource _loaded = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Adds the services. A proxy without secret keys gets none of them, so its requests and handshakes cost no more.</summary>
    public static void AddTo(IServiceCollection services, ProxySettings settings)
    {
        if (settings.SecretKeyFile is null)
        {
            services.AddHostedService<MissingKeyWarning>();
            return;
        }

        services.AddSingleton<AcmeFiles>();
        services.AddSingleton<AllowedHosts>();
        services.AddSingleton<CertificateStore>();
        services.AddSingleton<ServedCertificates>();
        services.AddSingleton<CertificateRenewer>();
        services.AddSingleton<CertificateStatus>();
        services.AddSingleton<ChallengeResponder>();
        services.AddSingleton<IAutomaticCertificates>(static provider => provider.GetRequiredService<ChallengeResponder>());
        services.AddHostedService<AcmeService>();
    }

    /// <summary>Adds the answers to HTTP-01. They must come before redirects and access checks.</summary>
    public static void UseChallenges(WebApplication application)
    {
        if (application.Services.GetService<ChallengeResponder>() is { } responder)
        {
            application.Use(responder.InvokeAsync);
        }
    }

    /// <inheritdoc/>
    public override async Task StartAsync(CancellationToken cancellationToken)
    {
        status.AddMetrics(meters.Create(ProxyMetrics.MeterName));
        served.Restore();
        await base.StartAsync(cancellationToken);
        if (!served.HasValid && applied.Plan.Certificates is not null)
        {
            // After a timeout, the proxy starts without certificates. The loop that reads the store logs the reason.
            await _loaded.Task.WaitAsync(settings.Proxy.StartupWait, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <inheritdoc/>
    protected override Task ExecuteAsync(CancellationToken stoppingToken) => Task.WhenAll(
        store.FollowAsync(stoppingToken), store.CreateLoop("load the certificates").RunAsync(ServeAsync, stoppingToken),
        RenewAsync(stoppingToken));

    private async Task ServeAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            var (changed, isLoaded) = (store.Changed.Next, store.Records is not null);
            served.Update();
            if (isLoaded)
            {
                _loaded.TrySetResult();
            }

            // The timer covers changes of the key file and of the allowed hosts.
            await Task.WhenAny(changed, Task.Delay(TlsReloader.Interval, time, cancellationToken));
            cancellationToken.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Orders only while the ports are open, because this proxy may be the only one that can answer a challenge.</summary>
    private async Task RenewAsync(CancellationToken stoppingToken)
    {
        using var open = CancellationTokenSource.CreateLinkedTokenSource(stoppingToken, lifetime.ApplicationStopping);
        using var started = CancellationTokenSource.CreateLinkedTokenSource(open.Token, lifetime.ApplicationStarted);
        await Task.Delay(Timeout.InfiniteTimeSpan, started.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await renewer.RunAsync(open.Token);
    }
}
