using System.Threading.RateLimiting;
using Coordination.AspNetCore;
using Coordination.Caching;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.OutputCaching;
using Microsoft.AspNetCore.RateLimiting;
using Microsoft.AspNetCore.SignalR;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Microsoft.Extensions.DependencyInjection;

/// <summary>Lets the instances of a web application share state. All methods use the host's <see cref="CoordinationClient"/>.</summary>
public static class CoordinationAspNetCoreExtensions
{
    /// <summary>Adds output caching, and keeps the responses in the store.</summary>
    /// <param name="services">The host's services.</param>
    /// <returns>The options, which configuration can fill.</returns>
    public static OptionsBuilder<CoordinationOutputCacheOptions> AddCoordinationOutputCache(this IServiceCollection services)
    {
        services.AddOutputCache();
        services.AddSingleton<IOutputCacheStore>(static host => new OutputCacheStore(
            StoreOf(host), host.GetRequiredService<IOptions<CoordinationOutputCacheOptions>>().Value, TimeOf(host)));
        return services.AddOptions<CoordinationOutputCacheOptions>()
            .Validate(static options => TimeLimits.IsValid(options.Timeout), $"The Timeout of the output cache {TimeLimits.Rule}.")
            .Validate(static options => options.StoreBytesMax >= StoredSize.LimitMin, $"Output cache: {StoredSize.Rule}.")
            .ValidateOnStart();
    }

    /// <summary>Sends the messages of all hubs to the clients of all instances.</summary>
    /// <param name="builder">The result of <c>AddSignalR</c>.</param>
    /// <param name="configure">Sets the options; null for the default.</param>
    public static ISignalRServerBuilder AddCoordinationBackplane(
        this ISignalRServerBuilder builder, Action<CoordinationBackplaneOptions>? configure = null)
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Services.AddSingleton(typeof(HubLifetimeManager<>), typeof(BackplaneLifetimeManager<>));
        builder.Services.AddOptions<CoordinationBackplaneOptions>()
            .Configure(options => configure?.Invoke(options))
            .Validate(static options => TimeLimits.IsValid(options.AckTimeout), $"The AckTimeout of the backplane {TimeLimits.Rule}.")
            .Validate(static options => options.StoreBytesMax >= StoredSize.LimitMin, $"Backplane: {StoredSize.Rule}.")
            .ValidateOnStart();
        return builder;
    }

    /// <summary>Adds a policy for <c>RequireRateLimiting</c> whose limit counts for all instances together.</summary>
    /// <param name="services">The host's services.</param>
    /// <param name="policyName">The name of the policy. Instances with the same name share the limit.</param>
    /// <param name="permitLimit">The number of requests in each window.</param>
    /// <param name="window">The length of a window.</param>
    /// <param name="partitionBy">
    /// Returns the user, address or other text that has its own limit. Requests for which it returns null share one limit, as all requests
    /// do without the function.
    /// </param>
    /// <returns>The options, which configuration can fill.</returns>
    public static OptionsBuilder<CoordinationRateLimiterOptions> AddCoordinationRateLimiter(
        this IServiceCollection services, string policyName, int permitLimit, TimeSpan window,
        Func<HttpContext, string?>? partitionBy = null)
    {
        ArgumentException.ThrowIfNullOrEmpty(policyName);
        services.AddRateLimiter(static _ => { });
        services.AddOptions<RateLimiterOptions>().Configure<IServiceProvider>((limiters, host) =>
        {
            var options = host.GetRequiredService<IOptionsMonitor<CoordinationRateLimiterOptions>>().Get(policyName);
            var counters = new RateCounters(StoreOf(host), policyName, options, TimeOf(host));
            Func<string, RateLimiter> create = partition => new CoordinationRateLimiter(counters, partition);
            limiters.AddPolicy(policyName, http => RateLimitPartition.Get(partitionBy?.Invoke(http) ?? string.Empty, create));
        });
        services.PostConfigure<RateLimiterOptions>(static limiters => limiters.GlobalLimiter =
            limiters.GlobalLimiter is { } global and not GlobalLimiterGuard ? new GlobalLimiterGuard(global) : limiters.GlobalLimiter);
        return services.AddOptions<CoordinationRateLimiterOptions>(policyName)
            .Configure(options => (options.PermitLimit, options.Window) = (permitLimit, window))
            .PostConfigure<IServiceProvider>(static (options, host) => options.Window = WrittenDurations.Correct(
                nameof(options.Window), options.Window, host.GetService<IConfiguration>()?.AsEnumerable(),
                host.GetService<ILoggerFactory>()))
            .Validate(static options => options.IsValid, $"Rate limiter '{policyName}': {CoordinationRateLimiterOptions.Rule}")
            .ValidateOnStart();
    }

    private static CoordinationNamespace StoreOf(IServiceProvider host) => host.GetRequiredService<CoordinationClient>().Root;

    private static TimeProvider TimeOf(IServiceProvider host) => host.GetService<TimeProvider>() ?? TimeProvider.System;
}
