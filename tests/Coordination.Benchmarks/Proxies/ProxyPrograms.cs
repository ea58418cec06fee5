using Coordination.Benchmarks.Load;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// The programs of a comparison. Missing tools are installed from Debian's packages. Traefik and Caddy come from conda-forge.
/// </summary>
internal sealed record ProxyPrograms(string Proxy, string? JitProxy, string Coordinator, string Nginx, string Wrk, string H2load)
{
    /// <summary>Gets the path of HAProxy; null if it does not take part.</summary>
    public string? Haproxy { get; private init; }

    /// <summary>Gets the path of Traefik; null if it does not take part.</summary>
    public string? Traefik { get; private init; }

    /// <summary>Gets the path of Caddy; null if it does not take part.</summary>
    public string? Caddy { get; private init; }

    public static async Task<ProxyPrograms> FindAsync(ProxiesOptions options, CancellationToken cancellation) => new(
        Existing(options.Proxy), options.JitProxy is { } jit ? Existing(jit) : null, Existing(options.Coordinator),
        await DebianPackage.Require("nginx", "nginx", cancellation), await DebianPackage.Require("wrk", "wrk", cancellation),
        await DebianPackage.Require("nghttp2-client", "h2load", cancellation))
    {
        Haproxy = options.Wants("haproxy") ? await DebianPackage.Require("haproxy", "haproxy", cancellation) : null,
        Traefik = FindOptional("traefik", options),
        Caddy = FindOptional("caddy", options),
    };

    public static string Existing(string program) =>
        File.Exists(program) ? Path.GetFullPath(program) : throw new LoadException($"there is no program {program}.");

    private static string? FindOptional(string command, ProxiesOptions options)
    {
        if (!options.Wants(command))
        {
            return null;
        }

        var found = DebianPackage.FindOnPath(command);
        var advice = $"Run `micromamba create -p DIR -c conda-forge {command}`, and add DIR/bin to the PATH.";
        if (found is null && options.Peers is not null)
        {
            throw new LoadException($"there is no {command}. {advice}");
        }

        Console.Error.WriteLine(found is not null ? $"Using {found}." : $"Leaving out {command}. {advice}");
        return found;
    }
}
