using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.ProxyScenarios;

/// <summary>An instance of a service: an HTTP server in this process that responds with its name and the path.</summary>
internal sealed class Backend : IAsyncDisposable
{
    private readonly WebApplication _application;
    private int _requests;

    private Backend(string name, Func<HttpContext, Task>? answer, Action<ListenOptions>? configure)
    {
        Name = name;
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseKestrelHttpsConfiguration()
            .ConfigureKestrel(kestrel =>
            {
                // Some tests send large or slow bodies.
                kestrel.Limits.MaxRequestBodySize = null;
                kestrel.Limits.MinRequestBodyDataRate = null;
                kestrel.ResponseHeaderEncodingSelector = static _ => System.Text.Encoding.UTF8;
                kestrel.Listen(IPAddress.Loopback, 0, listen => configure?.Invoke(listen));
            });
        builder.Services.Configure<Microsoft.Extensions.Hosting.HostOptions>(host => host.ShutdownTimeout = TimeSpan.FromSeconds(5));
        _application = builder.Build();
        _application.UseWebSockets();
        _application.Run(async context =>
        {
            Interlocked.Increment(ref _requests);
            await (answer?.Invoke(context) ?? SayAsync(context, $"{name} {context.Request.Path}"));
        });
    }

    public string Name { get; }

    public int Requests => Volatile.Read(ref _requests);

    public int Port => new Uri(_application.Urls.Single()).Port;

    /// <summary>Gets host and port.</summary>
    public string HostText => $"127.0.0.1:{Port}";

    /// <param name="name">Its name.</param>
    /// <param name="answer">Writes the response; null for name and path.</param>
    /// <param name="configure">Configures the port; null for HTTP/1.1 without TLS.</param>
    public static async Task<Backend> StartAsync(
        string name, Func<HttpContext, Task>? answer = null, Action<ListenOptions>? configure = null)
    {
        var backend = new Backend(name, answer, configure);
        await backend._application.StartAsync(TestContext.Current.CancellationToken);
        return backend;
    }

    /// <summary>Returns its registration.</summary>
    public ServiceInstance Of(string service, params (string Key, string Value)[] metadata) => new()
    {
        Service = service,
        Id = Name,
        Address = "127.0.0.1",
        Port = Port,
        Metadata = metadata.ToDictionary(pair => pair.Key, pair => pair.Value),
    };

    /// <summary>Stops like a killed process: requests are aborted and the port is closed.</summary>
    public Task KillAsync() => _application.StopAsync(new CancellationToken(canceled: true));

    public ValueTask DisposeAsync() => _application.DisposeAsync();

    /// <summary>Never responds. Completes when the request is cancelled.</summary>
    public static Task NeverRespond(HttpContext context)
    {
        TaskCompletionSource givenUp = new(TaskCreationOptions.RunContinuationsAsynchronously);
        context.RequestAborted.Register(givenUp.SetResult);
        return givenUp.Task;
    }

    /// <summary>Responds in one write, so that a killed instance has sent all of the response or nothing.</summary>
    private static Task SayAsync(HttpContext context, string text)
    {
        var body = System.Text.Encoding.UTF8.GetBytes(text);
        context.Response.ContentLength = body.Length;
        return context.Response.Body.WriteAsync(body).AsTask();
    }
}
