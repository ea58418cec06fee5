using System.Net;
using Coordination.Processes;
using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Coordination.ProxyScenarios;

/// <summary>An application as <c>docs/guides/leaders.md</c> describes it, with HTTP on its main port and gRPC on a named one.</summary>
internal sealed class LeaderHost : IAsyncDisposable
{
    private readonly WebApplication _application;
    private readonly CoordinationClient _client;

    private LeaderHost(Uri store, string service, string id, Action<IServiceCollection>? configure)
    {
        _client = new CoordinationClient(store.ToString());
        var grpcPort = LoopbackPorts.Find().ClientUrl.Port;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, grpcPort, static listen => listen.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Loopback, 0);
        });
        builder.Services.AddSingleton(_client).AddRouting().AddGrpc();
        builder.Services.TryAddEnumerable(ServiceDescriptor.Singleton<IServiceMethodProvider<GrpcEcho>, GrpcEcho.Methods>());
        builder.Services.AddServiceRegistration(service, instance =>
        {
            (instance.Id, instance.DrainTime) = (id, TimeSpan.FromMilliseconds(200));
            instance.Ports["grpc"] = grpcPort;
            instance.Metadata["proxy.path"] = $"/{service}";
            instance.Metadata["proxy.grpc"] = GrpcEcho.Service;
            instance.Metadata["proxy.grpc.port"] = "grpc";
            instance.Metadata["proxy.leader-wait"] = "30s";
        }).WithLeaderElection();
        configure?.Invoke(builder.Services);
        _application = builder.Build();
        _application.UseRouting();
        _application.UseLeaderCheck();
        _application.MapGrpcService<GrpcEcho>().RequireLeader();
        _application.MapGet("/read", () => id);
        _application.MapPost("/write", async context =>
        {
            using var body = new StreamReader(context.Request.Body);
            var text = await body.ReadToEndAsync();
            await Writing();
            await context.GetLeadership().WriteAsync([Operation.Put($"{service}/last", text)]);
            await context.Response.WriteAsync($"{id} {text}");
        }).RequireLeader();
    }

    public Uri Url => new(_application.Urls.Last());

    /// <summary>Gets or sets a step of each write before it reaches the store.</summary>
    public Func<Task> Writing { get; set; } = static () => Task.CompletedTask;

    public static async Task<LeaderHost> StartAsync(Uri store, string service, string id, Action<IServiceCollection>? configure = null)
    {
        var host = new LeaderHost(store, service, id, configure);
        await host._application.StartAsync(TestContext.Current.CancellationToken);
        return host;
    }

    /// <summary>Stops as after a signal.</summary>
    public Task StopAsync() => _application.StopAsync(TestContext.Current.CancellationToken);

    /// <summary>Stops like a killed process: the ports are closed, and its keys stay until their leases expire.</summary>
    public async Task KillAsync()
    {
        await _application.Services.GetRequiredService<IServer>().StopAsync(new CancellationToken(canceled: true));
        await _client.DisposeAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await _application.DisposeAsync();
        await _client.DisposeAsync();
    }
}
