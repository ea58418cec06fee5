// Traffic shifts to version 2 of a service. One instance is killed and a second one drains. No request fails.
// usage: dotnet run --project examples/CanaryRelease     (STORE ID VERSION: an instance of the service; this program starts five)
using System.Runtime.InteropServices;
using CanaryRelease;
using Coordination.Client;

if (args is [var store, var id, var version])
{
    await ShopInstance.RunAsync(store, id, version);
    return 0;
}

using var stop = new CancellationTokenSource(TimeSpan.FromMinutes(5));
using var interrupt = PosixSignalRegistration.Create(PosixSignal.SIGINT, Stop);
using var terminate = PosixSignalRegistration.Create(PosixSignal.SIGTERM, Stop);
try
{
    // Disposing this object ends all started processes.
    await using var programs = new ServerPrograms();
    return await RunAsync(programs, stop.Token) ? 0 : 1;
}
catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or HttpRequestException or IOException)
{
    await Console.Error.WriteLineAsync(stop.IsCancellationRequested ? "The example was cancelled." : failure.Message);
    return 1;
}

void Stop(PosixSignalContext signal)
{
    signal.Cancel = true;
    stop.Cancel();
}

// Returns whether all requests succeeded.
static async Task<bool> RunAsync(ServerPrograms programs, CancellationToken token)
{
    Console.WriteLine("Starting a coordinator, five instances of the service \"shop\" that register there, and the proxy.");
    var coordinator = await programs.StartCoordinatorAsync(token);
    var store = coordinator.Urls[0].ToString();
    var instances = await Task.WhenAll(
        programs.StartInstanceAsync(store, "shop-1a", "1", token),
        programs.StartInstanceAsync(store, "shop-1b", "1", token),
        programs.StartInstanceAsync(store, "shop-2a", "2", token),
        programs.StartInstanceAsync(store, "shop-2b", "2", token),
        programs.StartInstanceAsync(store, "shop-2c", "2", token));
    var proxy = await programs.StartProxyAsync(store, token);
    var (shop, admin) = (new Uri(proxy.Urls[0], "/shop"), new Uri(proxy.Urls[1], "/admin"));
    Console.WriteLine($"Eight clients send requests to {shop}. The proxy shows its state at {admin}.\n");

    await using var client = StoreClient.Open(store);
    var release = new Release(client, admin);
    await using var traffic = new Traffic(shop, token);
    Console.WriteLine("                        requests  version 1  version 2  failed");
    foreach (var percent in (int[])[0, 10, 50, 100])
    {
        await release.ShiftAsync(percent, token);
        traffic.BeginStep();
        Show($"{percent} % to version 2", await traffic.CountAsync());
    }

    traffic.BeginStep();
    instances[2].Kill();
    Show("shop-2a is killed", await traffic.CountAsync());

    traffic.BeginStep();
    await instances[3].StopAsync(token);
    Show("shop-2b drains and stops", await traffic.CountAsync());

    var total = await traffic.StopAsync();
    Console.WriteLine($"\nOf {total.Requests} requests {(total.Failed == 0 ? "none" : total.Failed)} failed.");
    foreach (var reason in traffic.Reasons)
    {
        await Console.Error.WriteLineAsync(reason, CancellationToken.None);
    }

    return total.Failed == 0;
}

static void Show(string step, Tally tally) => Console.WriteLine($"{step,-24}{tally}");
