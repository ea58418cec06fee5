using Microsoft.Extensions.Logging.Console;

namespace Coordination.Proxy;

/// <summary>Runs <c>gateway start</c>: it relays TCP connections to the members of etcd.</summary>
internal static partial class GatewayProcess
{
    public static async Task RunAsync(EtcdProxyFlags flags)
    {
        var address = EtcdProxyCommand.ReadListenAddress(flags);
        if (!GoDuration.TryParse(flags["retry-delay"], out var retryDelay) || retryDelay < TimeSpan.Zero)
        {
            throw new FormatException($"--retry-delay={flags["retry-delay"]} is not a duration such as '10s' or '2m'");
        }

        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        AddLogging(builder.Logging);
        builder.Services.AddMetrics();
        builder.Services.AddSingleton<TcpMetrics>();
        using var host = builder.Build();
        var loggers = host.Services.GetRequiredService<ILoggerFactory>();
        var logger = loggers.CreateLogger(typeof(GatewayProcess));
        var endpoints = new EtcdEndpoints(
            await EtcdEndpoints.FindAsync(flags, CancellationToken.None), retryDelay, TimeProvider.System, logger);
        EtcdProxyCommand.CheckLoop(address, endpoints.All);
        using var relay = new TcpRelay(
            new RelayListener(address, null, Timeout.InfiniteTimeSpan), endpoints, host.Services.GetRequiredService<TcpMetrics>(),
            TimeProvider.System, logger, loggers.CreateLogger(ProxyNames.AccessLog));
        relay.Start();
        if (!await host.TryStartAsync())
        {
            return;
        }

        StopLimit.StartOnSignals(EtcdProxyCommand.StopMax);
        var names = string.Join(", ", endpoints.All.Select(static endpoint => endpoint.Name));
        LogReady(logger, names);
        using var systemd = new SystemdNotifier(SystemdEnvironment.Take().NotifySocket);
        systemd.Ready($"serving requests on {address}");
        await host.WaitForShutdownAsync();
        using var drained = new CancellationTokenSource(EtcdProxyCommand.DrainTime);
        await relay.DrainAsync(drained.Token);
    }

    /// <summary>Adds the log format of the proxy.</summary>
    public static void AddLogging(ILoggingBuilder logging)
    {
        logging.SetMinimumLevel(LogLevel.Information);
        logging.AddFilter("Microsoft", LogLevel.Warning);
        logging.AddFilter("Yarp", LogLevel.Error);
        logging.AddFilter(ProxyNames.AccessLog, LogLevel.None);
        logging.AddFilter("Microsoft.Extensions.Hosting.Internal.Host", LogLevel.None);
        logging.AddConsole(console => console.FormatterName = LineFormatter.FormatterName);
        logging.Services.AddSingleton<ConsoleFormatter, LineFormatter>();
    }

    [LoggerMessage(EventId = 7122, Level = LogLevel.Information, Message = "ready to proxy client requests to {Endpoints}")]
    private static partial void LogReady(ILogger logger, string endpoints);
}
