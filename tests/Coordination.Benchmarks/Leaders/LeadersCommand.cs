using System.Globalization;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Proxies;
using Coordination.Client;

namespace Coordination.Benchmarks.Leaders;

/// <summary>The "leaders" command: changes the leader of a service while clients write through the proxy.</summary>
internal static class LeadersCommand
{
    private const int HandoversDefault = 100;
    private const int CrashesDefault = 20;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var handovers = HandoversDefault;
        var crashes = CrashesDefault;
        if (arguments.Count is < 2 or > 4
            || (arguments.Count > 2 && (!int.TryParse(arguments[2], CultureInfo.InvariantCulture, out handovers) || handovers < 1))
            || (arguments.Count > 3 && (!int.TryParse(arguments[3], CultureInfo.InvariantCulture, out crashes) || crashes < 1)))
        {
            await Console.Error.WriteLineAsync(
                "usage: leaders PROXY COORDINATOR [HANDOVERS [CRASHES]]   (100 handovers and 20 crashes unless given)");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            await using var store = DiscoveryProxy.StartCoordinator(ProxyPrograms.Existing(arguments[1]));
            await store.UntilAnsweredAsync("/readyz", cancellation);
            await using var proxy = DiscoveryProxy.StartProxy(
                ProxyPrograms.Existing(arguments[0]), store, new ProxyPort(Certificate: null, IsGrpc: false));
            await using var client = new CoordinationClient(store.Url.ToString());
            using var http = new HttpClient { BaseAddress = proxy.Url };
            var figures = new LeaderFigures(store.Url, client, proxy, http, cancellation);
            Console.WriteLine(MachineDescription.Read());
            Console.WriteLine();
            Console.WriteLine("| Change | Result |");
            Console.WriteLine("|---|---|");
            Console.WriteLine($"| {handovers} handovers | {await figures.HandOverAsync(handovers)} |");
            Console.WriteLine($"| {crashes} crashes: from the election to the first response | {await figures.CrashAsync(crashes)} |");
        });
    }
}
