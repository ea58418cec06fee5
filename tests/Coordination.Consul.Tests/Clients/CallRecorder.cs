using System.Net;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;

namespace Coordination.Consul.Tests.Clients;

/// <summary>
/// Stands between a client and its agent while <c>CONSUL_CALLS</c> names a folder, and appends the calls to a file there, in the format of
/// <see cref="CallTests"/>.
/// </summary>
internal sealed class CallRecorder(Agent agent, WebApplication? server) : IAsyncDisposable
{
    private static readonly Lock Writing = new();

    /// <summary>Gets the agent for the client.</summary>
    public Agent Agent => agent;

    public static async Task<CallRecorder> StartAsync(Agent target, string client)
    {
        if (Environment.GetEnvironmentVariable("CONSUL_CALLS") is not { Length: > 0 } folder)
        {
            return new CallRecorder(target, null);
        }

        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(static kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        var server = builder.Build();
        server.Run(http => ForwardAsync(http, target, Path.Combine(folder, $"{client}.txt")));
        await server.StartAsync(Cancelled);
        return new CallRecorder(new Agent(new Uri(server.Urls.Single()).Port), server);
    }

    public ValueTask DisposeAsync() => server?.DisposeAsync() ?? ValueTask.CompletedTask;

    private static async Task ForwardAsync(HttpContext http, Agent target, string file)
    {
        using var reader = new StreamReader(http.Request.Body);
        var (method, userAgent) = (http.Request.Method, http.Request.Headers.UserAgent.ToString());
        var path = http.Features.GetRequiredFeature<IHttpRequestFeature>().RawTarget["/v1/".Length..];
        var body = await reader.ReadToEndAsync(http.RequestAborted);
        var answer = await (target with { Header = ("User-Agent", userAgent) }).SendAsync(method, path, body);
        var index = answer.Headers.TryGetValue("X-Consul-Index", out var number) ? $": X-Consul-Index {number}\n" : "";
        Append(file, $"> User-Agent {userAgent}\n{method} {path} {body.ReplaceLineEndings(" ")}\n= {answer}\n{index}");
        http.Response.StatusCode = answer.Status;
        foreach (var (name, value) in answer.Headers)
        {
            http.Response.Headers[name] = value;
        }

        await http.Response.WriteAsync(answer.Text, http.RequestAborted);
    }

    private static void Append(string file, string call)
    {
        lock (Writing)
        {
            File.AppendAllText(file, call);
        }
    }
}
