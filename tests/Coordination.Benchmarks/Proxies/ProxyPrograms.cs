using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The programs of a comparison. Missing ones are installed from Debian's packages, except the proxy and the coordinator.
/// </summary>
internal sealed record ProxyPrograms(string Proxy, string Coordinator, string Nginx, string Haproxy, string Wrk, string H2load)
{
    public static async Task<ProxyPrograms> FindAsync(string proxy, string coordinator, CancellationToken cancellation) => new(
        Existing(proxy), Existing(coordinator), await DebianPackage.Require("nginx", "nginx", cancellation),
        await DebianPackage.Require("haproxy", "haproxy", cancellation), await DebianPackage.Require("wrk", "wrk", cancellation),
        await DebianPackage.Require("nghttp2-client", "h2load", cancellation));

    private static string Existing(string program) =>
        File.Exists(program) ? Path.GetFullPath(program) : throw new LoadException($"there is no program {program}.");
}
