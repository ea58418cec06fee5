using System.Text.Json;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>Runs Traefik for the comparison, with its routes in a file. Update checks and usage reports are off.</summary>
internal static class Traefik
{
    public static Contender StartProxy(string program, ProxyPort port, IReadOnlyList<ProxiedService> services) => Contender.Start(
        "traefik", port.Url, new ServerCommand(program), folder =>
        {
            // JSON is valid YAML.
            var file = Path.Combine(folder.FullName, "routes.yml");
            File.WriteAllText(file, JsonSerializer.Serialize(Routes(port, services)));
            string[] tls = port.Certificate is null ? [] : ["--entrypoints.clients.http.tls=true"];
            return
            [
                "--global.checknewversion=false", "--global.sendanonymoususage=false", $"--providers.file.filename={file}",
                $"--entrypoints.clients.address={port.Address}", "--entrypoints.clients.transport.lifecycle.gracetimeout=1s", .. tls,
            ];
        });

    private static Dictionary<string, object> Routes(ProxyPort port, IReadOnlyList<ProxiedService> services)
    {
        var scheme = port.IsGrpc ? "h2c" : "http";
        var routes = new Dictionary<string, object>
        {
            ["http"] = new
            {
                routers = services.ToDictionary(
                    static each => each.Name,
                    static each => new { rule = $"PathPrefix(`/{each.Name}/`)", service = each.Name, middlewares = new[] { each.Name } }),
                middlewares = services.ToDictionary(
                    static each => each.Name, static each => new { stripPrefix = new { prefixes = new[] { $"/{each.Name}" } } }),
                services = services.ToDictionary(
                    static each => each.Name,
                    each => new { loadBalancer = BalancerOf(each, scheme) }),
            },
        };
        if (port.Certificate is { } tls)
        {
            routes["tls"] = new
            {
                stores = new { @default = new { defaultCertificate = new { certFile = tls.CertificateFile, keyFile = tls.KeyFile } } },
            };
        }

        return routes;
    }

    /// <summary>Traefik's p2c takes the one of two instances that has fewer connections.</summary>
    private static object BalancerOf(ProxiedService service, string scheme)
    {
        var servers = service.Instances.Select(one => new { url = $"{scheme}://{one}" });
        return service.IsTuned
            ? new { servers, strategy = "p2c", healthCheck = new { path = "/", interval = "2s", timeout = "1s" } }
            : (object)new { servers };
    }
}
