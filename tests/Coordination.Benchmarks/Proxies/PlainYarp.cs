using System.Net;
using System.Runtime;
using Coordination.Benchmarks.Load;
using Coordination.Processes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;
using Yarp.ReverseProxy.Configuration;

namespace Coordination.Benchmarks.Proxies;

/// <summary>
/// Plain YARP with a static configuration, as the reference for the discovery proxy, which is based on YARP. It runs in a separate process:
/// this program in a different role, with the same .NET settings as the discovery proxy.
/// </summary>
internal static class PlainYarp
{
    /// <summary>
    /// The command name for this role. Its arguments are a file with the services, followed by Kestrel's settings.
    /// </summary>
    public const string Role = "plain-yarp";

    private const string Port = "Kestrel:Endpoints:Clients";

    public static Contender StartProxy(ProxyPort port, IReadOnlyList<ProxiedService> services)
    {
        var self = Environment.ProcessPath ?? throw new LoadException("this process is of no file.");
        var program = new ServerCommand(self) { Runner = ["env", "DOTNET_gcServer=1"] };
        var proxy = Contender.Start("yarp", port.Url, program, folder =>
        {
            var file = Path.Combine(folder.FullName, "services");
            File.WriteAllLines(file, services.Select(static service => $"{service.Name} {string.Join(' ', service.Instances)}"));
            string[] tls = port.Certificate is { } certificate
                ? [$"{Port}:Certificate:Path={certificate.CertificateFile}", $"{Port}:Certificate:KeyPath={certificate.KeyFile}"]
                : [];
            return
            [
                Role, file, $"{Port}:Url={port.Url}", $"{Port}:Protocols={(port.IsGrpc ? "Http2" : "Http1")}", .. tls,
                $"Kestrel:Endpoints:Admin:Url={port.AdminUrl}",
            ];
        });
        proxy.Admin = new Uri(port.AdminUrl);
        return proxy;
    }

    public static async Task<int> RunAsync(string file, string[] settings)
    {
        var builder = WebApplication.CreateSlimBuilder(settings);
        builder.Logging.ClearProviders();
        builder.WebHost.UseKestrelHttpsConfiguration();
        var version = builder.Configuration[$"{Port}:Protocols"] == "Http2" ? HttpVersion.Version20 : HttpVersion.Version11;
        string[][] services = [.. (await File.ReadAllLinesAsync(file)).Select(static line => line.Split(' '))];
        builder.Services.AddReverseProxy().LoadFromMemory(
            [.. services.Select(RouteOf)], [.. services.Select(service => ClusterOf(service, version))]);
        await using var application = builder.Build();
        application.MapReverseProxy();
        application.MapGet(
            "/metrics",
            static () => $"{Contender.AllocatedMetric} {GC.GetTotalAllocatedBytes()}\n"
                + $"{Contender.CompiledMetric} {JitInfo.GetCompiledMethodCount()}");
        await application.RunAsync();
        return 0;
    }

    private static RouteConfig RouteOf(string[] service) => new()
    {
        RouteId = service[0],
        ClusterId = service[0],
        Match = new RouteMatch { Path = $"/{service[0]}/{{**rest}}" },
        Transforms = [new Dictionary<string, string> { ["PathRemovePrefix"] = $"/{service[0]}" }],
    };

    private static ClusterConfig ClusterOf(string[] service, Version version) => new()
    {
        HttpRequest = new() { Version = version, VersionPolicy = HttpVersionPolicy.RequestVersionExact },
        ClusterId = service[0],
        Destinations = service.Skip(1).ToDictionary(
            static address => address, static address => new DestinationConfig { Address = $"http://{address}" }),
    };
}
