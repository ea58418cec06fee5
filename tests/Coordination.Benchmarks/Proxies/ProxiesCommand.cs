using System.Globalization;
using System.Net;
using Coordination.Benchmarks.Load.Reporting;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The "proxies" command: compares the discovery proxy with plain YARP, nginx, HAProxy, Traefik and Caddy in one run. All of them forward
/// to the same instances.
/// </summary>
internal static class ProxiesCommand
{
    private const int SecondsDefault = 8;
    private const int RoundsDefault = 5;

    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        var seconds = SecondsDefault;
        var rounds = RoundsDefault;
        var begin = arguments.ElementAtOrDefault(4) ?? "";
        ProxyWorkload[] workloads = [.. ProxyWorkload.All.Where(each => each.Name.StartsWith(begin, StringComparison.OrdinalIgnoreCase))];
        if (arguments.Count is < 2 or > 5 || workloads.Length == 0
            || (arguments.Count > 2 && (!int.TryParse(arguments[2], CultureInfo.InvariantCulture, out seconds) || seconds < 1))
            || (arguments.Count > 3 && (!int.TryParse(arguments[3], CultureInfo.InvariantCulture, out rounds) || rounds < 1)))
        {
            await Console.Error.WriteLineAsync(
                "usage: proxies PROXY COORDINATOR [SECONDS [ROUNDS [WORKLOAD]]]\n"
                + "The published programs; 8 seconds and 5 rounds unless given. WORKLOAD is the beginning of a name, such as gRPC.\n"
                + "Traefik and Caddy take part if they are on the PATH.");
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var programs = await ProxyPrograms.FindAsync(arguments[0], arguments[1], cancellation);
            Console.WriteLine(MachineDescription.Read());
            foreach (var workload in workloads)
            {
                await new ProxyComparison(programs, workload, TimeSpan.FromSeconds(seconds), rounds).RunAsync(cancellation);
            }
        });
    }
}
