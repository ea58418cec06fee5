using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>Runs HAProxy for the comparison.</summary>
internal static class Haproxy
{
    private const string Common = """
        global
            maxconn 4000
        defaults
            mode http
            timeout connect 5s
            timeout client 1m
            timeout server 1m
            http-reuse always
            balance random

        """;

    private const string Checks = """
            balance leastconn
            option httpchk
            option redispatch 1
            timeout connect 2s
            default-server check observe layer7

        """;

    public static Contender StartProxy(string program, ProxyPort port, IReadOnlyList<ProxiedService> services) => Contender.Start(
        "haproxy", port.Url, new ServerCommand(program), folder =>
        {
            var protocol = port.IsGrpc ? " proto h2" : "";
            var file = Path.Combine(folder.FullName, "haproxy.cfg");
            File.WriteAllText(file, string.Concat(
                Common,
                $"frontend all\n    bind {port.Address}{protocol}{Secure(port, folder)}\n    use_backend %[path,field(2,/)]\n",
                string.Concat(services.Select(service => Backend(service, protocol)))));
            return ["-W", "-db", "-f", file];
        });

    private static string Secure(ProxyPort port, DirectoryInfo folder)
    {
        if (port.Certificate is not { } tls)
        {
            return "";
        }

        var file = Path.Combine(folder.FullName, "both.pem");
        File.WriteAllLines(file, [File.ReadAllText(tls.CertificateFile), File.ReadAllText(tls.KeyFile)]);
        return $" ssl crt {file}";
    }

    private static string Backend(ProxiedService service, string protocol) => string.Concat(
        $"backend {service.Name}\n    http-request replace-path /[^/]*(/.*) \\1\n",
        service.IsTuned ? Checks : "",
        string.Concat(service.Instances.Select((instance, number) => $"    server i{number} {instance}{protocol}\n")));
}
