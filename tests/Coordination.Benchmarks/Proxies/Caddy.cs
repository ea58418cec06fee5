using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>Runs Caddy for the comparison. It orders no certificates, asks no OCSP responder, and writes only to its own folder.</summary>
internal static class Caddy
{
    private const string Global = """
        {
            admin off
            persist_config off
            auto_https off
            ocsp_stapling off
            grace_period 1s
            storage file_system storage
            log {
                level ERROR
            }
            servers {
                protocols h1 h2 h2c
            }
        }

        """;

    public static Contender StartProxy(string program, ProxyPort port, IReadOnlyList<ProxiedService> services) => Contender.Start(
        "caddy", port.Url, new ServerCommand(program) { Runner = ["env", "XDG_DATA_HOME=.", "XDG_CONFIG_HOME=."] }, folder =>
        {
            var file = Path.Combine(folder.FullName, "Caddyfile");
            File.WriteAllText(file, string.Concat(
                Global,
                $"{port.Url.Scheme}://:{port.Address.Port} {{\nbind {port.Address.Address}\n",
                port.Certificate is { } tls ? $"tls {tls.CertificateFile} {tls.KeyFile}\n" : "",
                string.Concat(services.Select(service => Route(service, port.IsGrpc))),
                "}\n"));
            return ["run", "--config", file];
        });

    /// <summary>Caddy's default of 32 idle connections to an instance is too small for 64 clients.</summary>
    private static string Route(ProxiedService service, bool isGrpc) => $$"""
        handle_path /{{service.Name}}/* {
            reverse_proxy {{string.Join(' ', service.Instances)}} {
                transport http {
                    versions {{(isGrpc ? "h2c" : "1.1")}}
                    keepalive_idle_conns_per_host 64
                }
            }
        }

        """;
}
