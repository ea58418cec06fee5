using System.Net;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.Extensions.DependencyInjection;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy.Tests.Direct;

/// <summary>Two proxies for the same registry: one forwards directly, and the other only with HttpClient.</summary>
public sealed class BothProxies : IAsyncLifetime
{
    /// <summary>An address of this machine that both proxies trust.</summary>
    public static readonly IPAddress Trusted = IPAddress.Parse("127.0.0.2");

    private readonly TestStore _store = new();
    private int _declined;

    /// <summary>Gets the number of requests that the direct proxy left to HttpClient.</summary>
    public int Declined => Volatile.Read(ref _declined);

    internal TestProxy Direct { get; private set; } = null!;

    internal TestProxy Reference { get; private set; } = null!;

    public async ValueTask InitializeAsync()
    {
        await _store.InitializeAsync();
        Reference = await TestProxy.StartAsync(_store.Url, settings => Configure(settings, isDirect: false));
        Direct = await TestProxy.StartAsync(
            _store.Url, settings => Configure(settings, isDirect: true),
            replace: services => services.AddSingleton<IForwarderHttpClientFactory>(
                provider => new CountingClients(ActivatorUtilities.CreateInstance<UpstreamClients>(provider), this)));
    }

    public async ValueTask DisposeAsync()
    {
        await Direct.DisposeAsync();
        await Reference.DisposeAsync();
        await _store.DisposeAsync();
    }

    /// <summary>Registers an instance, and waits until both proxies use it.</summary>
    internal async Task Add(string service, ScriptedInstance instance, string metadata = "")
    {
        await _store.Put(service, "1", instance.Registration(metadata));
        await Direct.UntilDestinations(service, 1);
        await Reference.UntilDestinations(service, 1);
    }

    private static void Configure(ProxySettings settings, bool isDirect)
    {
        settings.DirectForwarding = isDirect;
        settings.ListenHttp2 = settings.Listen;
        settings.LogLevel = Microsoft.Extensions.Logging.LogLevel.None;
        settings.Proxy.TrustedProxies.Add(new IPNetwork(Trusted, 32));
    }

    private sealed class CountingClients(UpstreamClients clients, BothProxies owner) : IForwarderHttpClientFactory
    {
        public HttpMessageInvoker CreateClient(ForwarderHttpClientContext context) =>
            context.OldClient ?? new HttpMessageInvoker(new CountingHandler(clients.CreateClient(context), owner));
    }

    private sealed class CountingHandler(HttpMessageInvoker client, BothProxies owner) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Interlocked.Increment(ref owner._declined);
            return client.SendAsync(request, cancellationToken);
        }
    }
}
