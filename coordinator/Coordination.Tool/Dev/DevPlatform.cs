using System.Net.Sockets;
using System.Runtime.InteropServices;
using Coordination.Proxy;
using Coordination.Server;
using Coordination.Server.Hosting;
using Coordination.Server.Logging;
using Coordination.Tool.Demo;
using Coordination.Tool.Grants;
using Coordination.WebConsole.Hosting;

namespace Coordination.Tool.Dev;

/// <summary>The parts that dev mode runs beside the node: the proxy, and the demo or the report of grants.</summary>
internal sealed class DevPlatform(WebApplication proxy) : IAsyncDisposable
{
    private static readonly TimeSpan DrainTime = TimeSpan.FromSeconds(2);

    private DemoSupervisor? _demo;
    private GrantReporter? _grants;

    /// <summary>Runs until the process ends, and returns its exit code.</summary>
    public static async Task<int> RunAsync(CommandLineResult<DevOptions>.Run run)
    {
        var options = run.Options;
        if (!options.KeepsData && !Directory.Exists(Path.GetTempPath()))
        {
            await Console.Error.WriteLineAsync($"The folder for temporary files, {Path.GetTempPath()}, is missing. Add --data-dir=FOLDER.");
            return 1;
        }

        using var folder = options.KeepsData ? null : TemporaryFolder.Create();
        using var cleanup = new InterruptCleanup(() => folder?.Dispose());

        // A closed terminal ends the process without a shutdown.
        using var hangUp = PosixSignalRegistration.Create(PosixSignal.SIGHUP, _ => cleanup.Delete());
        var store = options.Node with { DataDirectory = folder?.Path ?? options.Node.DataDirectory };
        return await NodeProcess.RunNodeAsync(
            new(store, run.Notices), async (node, stopping) => await StartAsync(node, options, stopping));
    }

    /// <summary>Stops the demo first, because its instances drain through the proxy.</summary>
    public async ValueTask DisposeAsync() => await ClosingSteps.RunAsync(
        () => _demo?.DisposeAsync() ?? ValueTask.CompletedTask, () => _grants?.DisposeAsync() ?? ValueTask.CompletedTask,
        () => new(proxy.StopAsync()), proxy.DisposeAsync);

    private static async Task<DevPlatform> StartAsync(CoordinatorNode node, DevOptions options, CancellationToken stopping)
    {
        var platform = new DevPlatform(BuildProxy(node, options));
        try
        {
            platform._grants = options.RunsDemo ? null : new GrantReporter(node);
            var proxyUrl = await platform.StartProxyAsync(stopping);
            var isConsoleReady = options.Node.HasConsole && ConsoleEndpoint.Prepare();
            await Console.Out.WriteLineAsync(DevBanner.Write(node, proxyUrl, options, isConsoleReady), CancellationToken.None);
            platform._demo = options.RunsDemo ? new DemoSupervisor(node.ClientUrl, proxyUrl) : null;
            return platform;
        }
        catch
        {
            // Releases the proxy's port and connections; the caller reports the exception.
            await platform.DisposeAsync();
            throw;
        }
    }

    private static WebApplication BuildProxy(CoordinatorNode node, DevOptions options) => ProxyApplication.Build(
        new ProxySettings
        {
            Listen = options.ProxyUrls,
            Admin = [],
            DrainTime = DrainTime,
            LogLevel = options.Node.LogLevel,
            Proxy = { Coordinators = { node.ClientUrl }, StateFile = null },
        },
        builder =>
        {
            builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();

            // YARP registers it, and it would write a key into the user's home folder at the start.
            builder.Services.Remove(
                builder.Services.FirstOrDefault(static one => one.ImplementationType?.Name == "DataProtectionHostedService")!);
            builder.Logging.ClearProviders().AddProvider(new ApplicationLoggerProvider(node.Foundation.Loggers));
        });

    /// <summary>Returns the URL of the proxy for clients on this machine.</summary>
    private async Task<Uri> StartProxyAsync(CancellationToken stopping)
    {
        try
        {
            await proxy.StartAsync(stopping);
        }
        catch (Exception taken) when (taken is IOException or SocketException)
        {
            throw new NodeStartException(
                $"The proxy cannot listen: {taken.Message.TrimEnd('.')}. Add --proxy-listen=http://127.0.0.1:0 for a free port.", taken);
        }

        var url = new Uri(proxy.Urls.First());
        return url.Host is "0.0.0.0" or "[::]" ? new UriBuilder(url) { Host = "127.0.0.1" }.Uri : url;
    }
}
