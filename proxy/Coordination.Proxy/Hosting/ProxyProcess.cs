
namespace Coordination.Proxy;

/// <summary>Runs the proxy as a process: output, signals and exit codes.</summary>
internal static partial class ProxyProcess
{
    private const int Stopped = 0;
    private const int Failed = 1;

    /// <summary>The time to stop after the drain time.</summary>
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(10);

    /// <summary>Runs until the process ends, and returns its exit code.</summary>
    public static Task<int> RunAsync(IReadOnlyList<string> arguments) =>
        CommandLine.Read(arguments, EnvironmentVariables.Read(), File.ReadAllText).FollowAsync(RunAsync);

    /// <summary>
    /// Runs until SIGTERM or Ctrl-C. Then no new connections are accepted, and pending requests have the drain time to finish.
    /// </summary>
    private static async Task<int> RunAsync(CommandLineResult<ProxySettings>.Run run)
    {
        var settings = run.Options;
        var environment = SystemdEnvironment.Take();
        using var systemd = new SystemdNotifier(environment.NotifySocket);
        await using var application = ProxyApplication.Build(settings);
        foreach (var notice in run.Notices)
        {
            Log.Notice(application.Logger, notice);
        }

        if (settings.Http3 && !ListenAddress.HasHttp3)
        {
            Log.NoHttp3(application.Logger);
        }

        try
        {
            await application.StartAsync();
        }
        catch (IOException taken)
        {
            await Console.Error.WriteLineAsync(
                $"The proxy cannot listen: {taken.Message.TrimEnd('.')}. Stop what uses the port, or give another URL to listen on.");
            return Failed;
        }

        StopLimit.StartOnSignals(settings.StopDelay + settings.DrainTime + StopMax);
        var urls = application.Urls.Count > 0 ? string.Join(", ", application.Urls) : "no port";
        var admin = application.Services.GetRequiredService<AdminServer>().Urls;
        Log.Ready(application.Logger, urls, admin.Count > 0 ? string.Join(", ", admin) : "no port");
        using var watchdog = environment.WatchdogTimeout is { } timeout
            ? new SystemdWatchdog(systemd, timeout, static () => ValueTask.FromResult<string?>(null), TimeProvider.System)
            : null;
        systemd.Ready($"serving requests on {urls}");
        using var stopping = application.Lifetime.ApplicationStopping.Register(() => systemd.Stopping("waiting for pending requests"));
        await application.WaitForShutdownAsync();
        return Stopped;
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7040, Level = LogLevel.Information, Message = "ready to serve requests on {Urls}, and /admin on {Admin}")]
        public static partial void Ready(ILogger logger, string urls, string admin);

        [LoggerMessage(
            EventId = 7041, Level = LogLevel.Warning,
            Message = "HTTP/3 is enabled, but this machine lacks its library (libmsquic); serving HTTP/1.1 and HTTP/2 only")]
        public static partial void NoHttp3(ILogger logger);

        [LoggerMessage(EventId = 7042, Level = LogLevel.Warning, Message = "{Notice}")]
        public static partial void Notice(ILogger logger, string notice);
    }
}
