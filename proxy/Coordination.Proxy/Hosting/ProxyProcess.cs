using System.Net.Sockets;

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

    private static async Task<int> RunAsync(CommandLineResult<ProxySettings>.Run run)
    {
        if (run.Options.Join is { } join)
        {
            var enrollment = new Enrollment(run.Options, join);
            if (await enrollment.PrepareAsync() is { } problem)
            {
                return await FailAsync(problem);
            }

            run = run with { Notices = [.. run.Notices, .. enrollment.Notices] };
        }

        if (run.Options.TakeoverSocket is not { } path || !OperatingSystem.IsLinux())
        {
            return await ServeAsync(run, takeover: null);
        }

        using var takeover = new Takeover(path);
        try
        {
            takeover.Begin();
        }
        catch (IOException failure)
        {
            return await FailAsync(failure.Message);
        }

        return takeover.HasPrevious && run.Options.Http3 && ListenAddress.HasHttp3
            ? await FailAsync("The proxy cannot take over ports with HTTP/3. Stop the running proxy first.")
            : await ServeAsync(run, takeover);
    }

    /// <summary>
    /// Runs until SIGTERM, Ctrl-C or a takeover. Then no new connections are accepted, and pending requests have the drain time to finish.
    /// </summary>
    private static async Task<int> ServeAsync(CommandLineResult<ProxySettings>.Run run, Takeover? takeover)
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
            if (!await application.TryStartAsync())
            {
                return Stopped;
            }
        }
        catch (Exception taken) when (taken is IOException or SocketException)
        {
            return await FailAsync(
                $"The proxy cannot listen: {taken.Message.TrimEnd('.')}. Stop what uses the port, or give another URL to listen on.");
        }

        var stopMax = settings.StopDelay + settings.DrainTime + StopMax;
        StopLimit.StartOnSignals(stopMax);
        if (takeover is not null && OperatingSystem.IsLinux())
        {
            if (takeover.HasPrevious && !application.Services.GetRequiredService<AdminView>().IsReady)
            {
                return await FailAsync("The proxy has no routes, so the running one keeps the ports. Check the connection to the store.");
            }

            takeover.Complete(application.Logger);
            _ = takeover.OfferAsync(
                process => HandOver(application.Services, systemd, process, stopMax), application.Logger,
                application.Lifetime.ApplicationStopping);
        }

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

    private static void HandOver(IServiceProvider services, SystemdNotifier systemd, int process, TimeSpan stopMax)
    {
        systemd.HandOver(process);
        StopLimit.Start(stopMax);
        services.GetRequiredService<StatePersistence>().Release();
        foreach (var relay in services.GetRequiredService<TcpRelays>().All)
        {
            relay.StopAccepting();
        }

        SharedSockets.StopAccepting();
        _ = services.GetRequiredService<ProxyLifetime>().StopAfterTakeoverAsync();
    }

    private static async Task<int> FailAsync(string message)
    {
        await Console.Error.WriteLineAsync(message);
        return Failed;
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
