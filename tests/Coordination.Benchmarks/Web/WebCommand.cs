using System.Globalization;
using System.Net;
using System.Net.Sockets;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Processes;

namespace Coordination.Benchmarks.Web;

/// <summary>The "web" command: compares the output cache, the rate limiter and the SignalR backplane with those for Redis.</summary>
internal static class WebCommand
{
    private const int SecondsDefault = 2;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        if (arguments.Count is 0 or > 2
            || (arguments.Count > 1 && (!int.TryParse(arguments[1], CultureInfo.InvariantCulture, out seconds) || seconds < 1)))
        {
            await Console.Error.WriteLineAsync("usage: web COORDINATOR [SECONDS]   (the published program; 2 seconds unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var program = await DebianPackage.Require("redis-server", command: "redis-server", cancellation);
            var duration = TimeSpan.FromSeconds(seconds);
            var redis = await MeasureAsync(WebStore.Redis(program), duration, cancellation);
            var coordinator = await MeasureAsync(WebStore.Coordinator(Path.GetFullPath(arguments[0])), duration, cancellation);
            Console.WriteLine($"{MachineDescription.Read()}\n\n| | Redis | coordinator |\n|---|--:|--:|");
            foreach (var (theirs, ours) in redis.Zip(coordinator))
            {
                Console.WriteLine($"| {ours.Name} | {theirs.Figure} | {ours.Figure} |");
            }
        });
    }

    private static async Task<List<(string Name, string Figure)>> MeasureAsync(
        WebStore store, TimeSpan duration, CancellationToken cancellation)
    {
        await Console.Error.WriteLineAsync($"measuring {store.Name}", CancellationToken.None);
        var folder = Directory.CreateTempSubdirectory("web-");
        try
        {
            var ports = LoopbackPorts.Find();
            await using var server = store.Start(ports, folder);
            await WaitUntilListeningAsync(server, ports.Client, cancellation);
            await using var first = await WebInstance.StartAsync(store, ports, cancellation);
            await using var second = await WebInstance.StartAsync(store, ports, cancellation);

            // The first pass is the warm-up.
            var speed = new WebSpeed(first, second, duration, cancellation);
            await speed.MeasureAsync();
            return [.. await speed.MeasureAsync(), .. await new WebBehaviour(first, second, cancellation).ObserveAsync(server)];
        }
        finally
        {
            folder.Delete(recursive: true);
        }
    }

    private static async Task WaitUntilListeningAsync(ServerProcess server, int port, CancellationToken cancellation)
    {
        using var timer = new PeriodicTimer(TimeSpan.FromMilliseconds(50));
        while (!server.Ended.IsCancellationRequested)
        {
            using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Loopback, port, cancellation).AsTask()
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (socket.Connected)
            {
                return;
            }

            await timer.WaitForNextTickAsync(cancellation);
        }

        throw new InvalidOperationException($"the store has ended: {server.Output}");
    }
}
