using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Proxy;

/// <summary>Runs <c>--proxy on</c> and <c>--proxy readonly</c>: the HTTP proxy for clients of etcd's v2 API.</summary>
internal static partial class HttpProxyProcess
{
    /// <summary>The flags that matter, with etcd's defaults. The start command of a node can have others.</summary>
    private static readonly Dictionary<string, string> Defaults = new()
    {
        ["proxy"] = "off",
        ["name"] = "default",
        ["data-dir"] = string.Empty,
        ["listen-client-urls"] = "http://localhost:2379",
        ["initial-cluster"] = "default=http://localhost:2380",
        ["cert-file"] = string.Empty,
        ["key-file"] = string.Empty,
        ["trusted-ca-file"] = string.Empty,
        ["peer-cert-file"] = string.Empty,
        ["peer-key-file"] = string.Empty,
        ["peer-trusted-ca-file"] = string.Empty,
        ["proxy-refresh-interval"] = "30000",
        ["proxy-failure-wait"] = "5000",
    };

    /// <summary>Returns whether the arguments ask for this proxy.</summary>
    public static bool IsAskedFor(IReadOnlyList<string> arguments) =>
        arguments.Any(static argument => argument.TrimStart('-').Split('=')[0] == "proxy" && argument.StartsWith('-'));

    public static async Task RunAsync(IReadOnlyList<string> arguments)
    {
        var flags = EtcdProxyFlags.ReadKnown(arguments, Defaults);
        if (flags["proxy"] is not ("on" or "readonly"))
        {
            throw new FormatException($"--proxy={flags["proxy"]} is neither on nor readonly. The coordinator is a separate program");
        }

        Uri[] listened = [.. flags["listen-client-urls"].Split(',').Select(static text => new Uri(text.Trim()))];
        var tls = EtcdProxyCommand.FindTls(flags) ?? new ServerTls([], authorities: null);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        GatewayProcess.AddLogging(builder.Logging);
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = EtcdProxyCommand.DrainTime);
        builder.Services.AddSingleton(services => new V2Members(flags, services.GetRequiredService<ILogger<V2Members>>()));
        builder.Services.AddHostedService(static services => services.GetRequiredService<V2Members>());
        builder.WebHost.UseKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MinRequestBodyDataRate = null;
            kestrel.Limits.MaxRequestBodySize = HttpProxy.BodyMax;
            foreach (var url in listened)
            {
                ListenAddress.Listen(kestrel, url, HttpProtocols.Http1, tls);
            }
        });
        LimitedTransport.AddTo(builder.Services);
        await using var application = builder.Build();
        var members = application.Services.GetRequiredService<V2Members>();
        application.Run(new HttpProxy(members, isReadOnly: flags["proxy"] == "readonly").ServeAsync);
        if (!await application.TryStartAsync())
        {
            return;
        }

        StopLimit.StartOnSignals(EtcdProxyCommand.StopMax);
        LogListening(application.Logger, flags["listen-client-urls"]);
        await application.WaitForShutdownAsync();
    }

    [LoggerMessage(EventId = 7124, Level = LogLevel.Information, Message = "proxy: listening for client requests on {Urls}")]
    private static partial void LogListening(ILogger logger, string urls);
}
