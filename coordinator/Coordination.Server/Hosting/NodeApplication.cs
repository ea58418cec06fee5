using Coordination.Api;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Api.V2;
using Coordination.Partitioning.Memory;
using Coordination.Server.Http;
using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.WebConsole.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;

namespace Coordination.Server.Hosting;

/// <summary>Builds the web application of a node: its client ports, <see cref="NodeServices"/> and endpoints.</summary>
internal static class NodeApplication
{
    /// <summary>The time for pending calls to complete when the node stops.</summary>
    private static readonly TimeSpan ShutdownTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Builds the application; it listens once it is started.</summary>
    public static WebApplication Build(NodeOptions options, NodeFoundation foundation)
    {
        // An empty builder reads no configuration files or environment variables and handles no signals, so a process can have many nodes.
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore();
        builder.Services.AddSingleton<IHostLifetime, EmbeddedLifetime>();
        builder.Services.Configure<HostOptions>(static host => host.ShutdownTimeout = ShutdownTimeout);
        AddPorts(builder.Services, options, foundation.Ports);
        NodeServices.Add(builder.Services, options, foundation);
        var application = builder.Build();
        NodeServices.Start(application.Services, options, foundation);
        application.Use(next => context => PlainText.ExplainRefusalsAsync(context, next));
        application.Use(next => context => application.Services.GetRequiredService<BrowserAccess>().InvokeAsync(context, next));
        var memory = application.Services.GetRequiredService<ClientMemory>();
        var gate = application.Services.GetRequiredService<OverloadGate>();
        application.UseRouting();
        application.Use(next => http =>
            ClientPort.Has(http) ? HttpAdmission.ServeAsync(memory, gate, HttpAdmission.PolicyOf(http), http, next) : next(http));
        application.MapHttpEndpoints();
        application.MapApi();
        application.MapV2();
        if (options.HasConsole && !foundation.Store.IsWitness)
        {
            ConsoleEndpoint.Map(application, ClientPort.Has);
            application.Map("/", RedirectBrowserAsync);
        }

        application.UseEndpoints(static _ => { });
        return application;
    }

    /// <summary>Sends browsers to the console. Other clients get etcd's 404, which probes and scripts may expect.</summary>
    private static Task RedirectBrowserAsync(HttpContext context)
    {
        context.Response.StatusCode = StatusCodes.Status404NotFound;
        if (HttpMethods.IsGet(context.Request.Method) && ClientPort.Has(context)
            && context.Request.Headers.Accept.ToString().Contains("text/html", StringComparison.OrdinalIgnoreCase))
        {
            context.Response.Redirect(ConsoleEndpoint.Path + "/");
        }

        return Task.CompletedTask;
    }

    private static void AddPorts(IServiceCollection services, NodeOptions options, NodePorts ports)
    {
        services.AddClientPorts(ports.Client, LayerOptions.OfClients(options), LayerOptions.OfClientPorts());
        services.Configure<KestrelServerOptions>(kestrel =>
        {
            // HTTP/1.1 only. gRPC needs HTTP/2, so clients of the metrics cannot reach the store.
            foreach (var port in ports.Metrics)
            {
                kestrel.Listen(port.For(PortProtocol.Http1), static listen => listen.Protocols = HttpProtocols.Http1);
            }
        });
    }
}
