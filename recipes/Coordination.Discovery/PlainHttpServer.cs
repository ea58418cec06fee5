using System.Net;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.AspNetCore.Server.Kestrel.Transport.Sockets;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Discovery;

/// <summary>
/// A plain HTTP server for one interface, from the start until it is disposed. The ports of the programs that host it have users, TLS and
/// other routes.
/// </summary>
internal sealed class PlainHttpServer : IAsyncDisposable
{
    private static readonly TimeSpan RequestHeadersTimeout = TimeSpan.FromSeconds(10);

    private readonly KestrelServer _server;
    private readonly List<ListenOptions> _ports;

    private PlainHttpServer(KestrelServer server, List<ListenOptions> ports) => (_server, _ports) = (server, ports);

    /// <summary>Gets the addresses with the actual ports.</summary>
    public IReadOnlyList<IPEndPoint> EndPoints => [.. _ports.Select(static port => port.IPEndPoint).OfType<IPEndPoint>()];

    /// <summary>Starts a server.</summary>
    /// <param name="name">The name of the interface in an error.</param>
    /// <param name="endPoints">The addresses to listen on.</param>
    /// <param name="respond">Handles the requests. It must not block its thread.</param>
    /// <param name="setLimits">Sets the limits of connections and requests.</param>
    /// <param name="loggers">The factory of the server's loggers.</param>
    /// <param name="cancellationToken">Cancels the start.</param>
    /// <param name="guard">Admits connections and requests; null to admit all.</param>
    /// <exception cref="IOException">An address cannot be used.</exception>
    public static async Task<PlainHttpServer> StartAsync(
        string name, IReadOnlyList<IPEndPoint> endPoints, RequestDelegate respond, Action<KestrelServerLimits> setLimits,
        ILoggerFactory loggers, CancellationToken cancellationToken, HttpGuard? guard = null)
    {
        var (options, ports) = Configure(endPoints);
        setLimits(options.Limits);
        if (guard is not null)
        {
            ports.ForEach(port => port.Use(guard.Connections));
            respond = guard.Protect(respond);
        }

        // The handlers never block, and to wake a further thread for each request and response costs more than most of them.
        var sockets = new SocketTransportOptions { UnsafePreferInlineScheduling = true, CreateBoundListenSocket = SharedSockets.BindTcp };
        var transport = new SocketTransportFactory(Options.Create(sockets), loggers);
        var server = new KestrelServer(Options.Create(options), transport, loggers);
        try
        {
            await server.StartAsync(new Application(respond), cancellationToken).ConfigureAwait(false);
        }
        catch (Exception failure) when (failure is IOException or System.Net.Sockets.SocketException)
        {
            server.Dispose();
            throw new IOException($"{name} cannot use {string.Join(", ", endPoints)}: {failure.Message}", failure);
        }

        return new PlainHttpServer(server, ports);
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        // Does not wait for clients: they repeat their requests.
        await _server.StopAsync(new CancellationToken(canceled: true)).ConfigureAwait(false);
        _server.Dispose();
    }

    private static (KestrelServerOptions Options, List<ListenOptions> Ports) Configure(IReadOnlyList<IPEndPoint> endPoints)
    {
        var options = new KestrelServerOptions { AddServerHeader = false };
        options.Limits.RequestHeadersTimeout = RequestHeadersTimeout;
        List<ListenOptions> ports = [];
        foreach (var endPoint in endPoints)
        {
            if (endPoint.Address.Equals(IPAddress.IPv6Any))
            {
                // Also works on machines without IPv6.
                options.ListenAnyIP(endPoint.Port, Add);
            }
            else
            {
                options.Listen(endPoint, Add);
            }
        }

        return (options, ports);

        void Add(ListenOptions port)
        {
            port.Protocols = HttpProtocols.Http1;
            ports.Add(port);
        }
    }

    private sealed class Application(RequestDelegate respond) : IHttpApplication<HttpContext>
    {
        public HttpContext CreateContext(IFeatureCollection contextFeatures) => new DefaultHttpContext(contextFeatures);

        public Task ProcessRequestAsync(HttpContext context) => respond(context);

        public void DisposeContext(HttpContext context, Exception? exception)
        {
        }
    }
}
