using System.Net;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// Runs nginx in two roles: as the instances behind every proxy, because it needs little processor time, and as a proxy to compare.
/// </summary>
internal static class Nginx
{
    /// <summary>The length of a large response.</summary>
    private const int LargeBytes = 1 << 16;

    /// <summary>The free nginx has only passive checks, and these always repeat the request at the next instance.</summary>
    private const string Checks = "proxy_connect_timeout 2s; proxy_read_timeout 2s; proxy_next_upstream error timeout http_500; ";

    private const string Common = """
        user root;
        daemon off;
        pid nginx.pid;
        error_log stderr error;
        events { worker_connections 12000; }

        """;

    /// <summary>The common configuration. nginx requires paths for its temporary files, so they point into its own folder.</summary>
    private const string Http = """
            access_log off;
            client_body_temp_path body;
            proxy_temp_path proxy;
            fastcgi_temp_path fastcgi;
            uwsgi_temp_path uwsgi;
            scgi_temp_path scgi;
            keepalive_requests 1000000000;
            keepalive_timeout 1h;

        """;

    /// <summary>
    /// Starts a server on many ports. It returns 12 bytes for every request, and <see cref="LargeBytes"/> for <c>/large</c>.
    /// </summary>
    public static Contender StartInstances(string program, IEnumerable<IPEndPoint> instances)
    {
        IPEndPoint[] all = [.. instances];
        return Start("instances", program, new Uri($"http://{all[0]}"), 1, string.Concat(
            "server {\n",
            string.Concat(all.Select(static instance => $"listen {instance};\n")),
            "location / { return 200 'hello world\\n'; }\nlocation = /large { root .; }\n}\n"));
    }

    /// <summary>Starts a proxy that forwards requests to the services.</summary>
    public static Contender StartProxy(string program, ProxyPort port, IReadOnlyList<ProxiedService> services) =>
        Start("nginx", program, port.Url, Environment.ProcessorCount, string.Concat(
            string.Concat(services.Select(static service =>
                $"upstream {service.Name} {{\n{(service.IsTuned ? $"zone {service.Name} 64k;\nleast_conn;\n" : "")}"
                + $"{string.Concat(service.Instances.Select(static one => $"server {one};\n"))}keepalive 64;\n"
                + "keepalive_requests 1000000000;\n}\n")),
            $"server {{\n{Listen(port)}proxy_http_version 1.1;\nproxy_set_header Connection '';\n",
            string.Concat(services.Select(service =>
                $"location /{service.Name}/ {{ {(service.IsTuned ? Checks : "")}{Pass(port, service.Name)} }}\n")),
            "}\n"));

    private static string Listen(ProxyPort port) => port.Certificate is { } tls
        ? $"listen {port.Address} ssl;\nssl_protocols TLSv1.3;\n"
            + $"ssl_certificate {tls.CertificateFile};\nssl_certificate_key {tls.KeyFile};\n"
        : $"listen {port.Address}{(port.IsGrpc ? " http2" : "")};\n";

    private static string Pass(ProxyPort port, string service) =>
        port.IsGrpc ? $"rewrite ^/[^/]*(/.*) $1 break; grpc_pass {service};" : $"proxy_pass http://{service}/;";

    private static Contender Start(string name, string program, Uri url, int workers, string http) => Contender.Start(
        name, url, new ServerCommand(program), folder =>
        {
            var file = Path.Combine(folder.FullName, "nginx.conf");
            File.WriteAllText(Path.Combine(folder.FullName, "large"), new string('x', LargeBytes));
            File.WriteAllText(file, $"worker_processes {workers};\n{Common}http {{\n{Http}{http}}}\n");
            return ["-p", folder.FullName, "-c", file];
        });
}
