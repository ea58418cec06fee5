using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The programs of a comparison. Missing tools are installed from Debian's packages. Traefik and Caddy come from conda-forge.
/// </summary>
internal sealed record ProxyPrograms(string Proxy, string Coordinator, string Nginx, string Haproxy, string Wrk, string H2load)
{
    /// <summary>Gets the path of Traefik; null if it is not on the PATH.</summary>
    public string? Traefik { get; } = FindOptional("traefik");

    /// <summary>Gets the path of Caddy; null if it is not on the PATH.</summary>
    public string? Caddy { get; } = FindOptional("caddy");

    public static async Task<ProxyPrograms> FindAsync(string proxy, string coordinator, CancellationToken cancellation) => new(
        Existing(proxy), Existing(coordinator), await DebianPackage.Require("nginx", "nginx", cancellation),
        await DebianPackage.Require("haproxy", "haproxy", cancellation), await DebianPackage.Require("wrk", "wrk", cancellation),
        await DebianPackage.Require("nghttp2-client", "h2load", cancellation));

    public static string Existing(string program) =>
        File.Exists(program) ? Path.GetFullPath(program) : throw new LoadException($"there is no program {program}.");

    private static string? FindOptional(string command)
    {
        var found = DebianPackage.FindOnPath(command);
        Console.Error.WriteLine(found is not null
            ? $"Using {found}."
            : $"Leaving out {command}. Run `micromamba create -p DIR -c conda-forge traefik caddy`, and add DIR/bin to the PATH.");
        return found;
    }
}
