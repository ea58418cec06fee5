using System.Net;
using Coordination.Client;
using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Coordination.Site.Tests.Applications;

/// <summary>A service whose instances never fail. So they must always be in the registry, and the proxy must always reach them.</summary>
internal sealed class Orders(Journal journal) : IAsyncDisposable
{
    /// <summary>The number of instances with host names, which the members check.</summary>
    private const int CheckedInstances = 60;

    private static readonly string[] Ids = ["a", "b"];

    private readonly HttpClient _http = new() { Timeout = TimeSpan.FromSeconds(60) };
    private readonly List<ServiceRegistration> _registrations = [];
    private readonly int _port = ReservedPorts.Next();
    private WebApplication? _server;
    private int _responses;

    public async Task Register(CoordinationClient client, CoordinationClient root)
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, _port));
        _server = builder.Build();
        _server.Run(static context => context.Response.WriteAsync("ok"));
        await _server.StartAsync();

        var options = new RegistrationOptions { TimeToLive = Workload.TimeToLive };
        foreach (var id in Ids)
        {
            var instance = new ServiceInstance { Service = "orders", Id = id, Address = "127.0.0.1", Port = _port };
            _registrations.Add(await Wait.For(() => new ServiceRegistry(client.Root).RegisterAsync(instance, options)));
        }

        await Task.WhenAll(Enumerable.Range(0, CheckedInstances).Select(number => Wait.For(() => root.KeyValues.PutAsync(
            $"services/db/{number}",
            $$$"""{"address":"db-{{{number}}}.site.test","port":{{{_port}}},"metadata":{"check":"tcp","check.interval":"3s"}}"""))));
    }

    /// <summary>Begins to watch the instances, and to send requests to them through the proxy.</summary>
    public async Task Use(CoordinationClient client, Uri proxy, Background background)
    {
        var page = new Uri(proxy, "/orders/42");
        await Wait.While(() => Request(page, TestContext.Current.CancellationToken));
        background.Repeat("requests", TimeSpan.FromMilliseconds(200), async stop =>
        {
            if (await Request(page, stop) is { } failure)
            {
                journal.Violated(failure);
            }
        });
        background.Repeat("the watch of orders", TimeSpan.FromSeconds(1), async stop =>
        {
            await foreach (var instances in new ServiceRegistry(client.Root).WatchAsync("orders", cancellationToken: stop))
            {
                if (FindMissing(instances) is { } missing)
                {
                    journal.Violated(missing);
                }
            }
        });
    }

    public async Task Check(CoordinationClient root)
    {
        Assert.Null(FindMissing(await Wait.For(() => new ServiceRegistry(root.Root).GetInstancesAsync("orders"))));
        var before = Volatile.Read(ref _responses);
        await Wait.While(() => Volatile.Read(ref _responses) > before ? null : "the proxy does not respond");
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_registrations.Select(static registration => registration.DisposeAsync().AsTask()));
        _http.Dispose();
        await (_server?.DisposeAsync() ?? ValueTask.CompletedTask);
    }

    private static string? FindMissing(IReadOnlyList<ServiceInstance> instances) =>
        Ids.Except(instances.Select(static instance => instance.Id)).FirstOrDefault() is { } id
            ? $"the live instance orders/{id} is not in the registry"
            : null;

    private async Task<string?> Request(Uri page, CancellationToken cancellationToken)
    {
        try
        {
            await _http.GetStringAsync(page, cancellationToken);
            Interlocked.Increment(ref _responses);
            return null;
        }
        catch (HttpRequestException failure)
        {
            return $"a request through the proxy failed: {failure.Message}";
        }
    }
}
