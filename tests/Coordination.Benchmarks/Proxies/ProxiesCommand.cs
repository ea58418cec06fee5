using System.Net;
using Coordination.Benchmarks.Load.Reporting;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The "proxies" command: compares the discovery proxy with plain YARP, nginx, HAProxy, Traefik and Caddy in one run. All of them forward
/// to the same instances.
/// </summary>
internal static class ProxiesCommand
{
    public static async Task<int> RunAsync(IReadOnlyList<string> arguments)
    {
        if (ProxiesOptions.Find(arguments) is not { } options)
        {
            await Console.Error.WriteLineAsync(ProxiesOptions.Usage);
            return 2;
        }

        return await Interruption.RunAsync(async cancellation =>
        {
            var programs = await ProxyPrograms.FindAsync(options, cancellation);

            // A machine's configuration can make wrk and all proxies but those in Go use a slow key exchange, such as P-384.
            Environment.SetEnvironmentVariable("OPENSSL_CONF", "/dev/null");
            Console.WriteLine(MachineDescription.Read());
            Console.WriteLine($"Runs for each median: {options.Rounds}, of {options.Time}. OpenSSL has its built-in settings.");
            foreach (var workload in options.Workloads)
            {
                await new ProxyComparison(programs, workload, options).RunAsync(cancellation);
            }
        });
    }
}
