using System.Globalization;
using System.Net;
using System.Net.Security;
using Coordination.Client;
using Coordination.Fixtures;
using Coordination.Orleans;
using Coordination.Protocol.Etcd;
using Grpc.Core;
using Grpc.Core.Interceptors;
using Grpc.Net.Client;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Orleans;
using Orleans.Configuration;
using Orleans.Connections.Security;
using Orleans.Hosting;

namespace Coordination.OrleansClients;

/// <summary>An Orleans client of standalone servers, which must be of the ordinary build.</summary>
public sealed class OrleansClient : IAsyncDisposable
{
    /// <summary>A silo on a busy machine needs a long time to start.</summary>
    private static readonly WaitOptions Starting = WaitOptions.Despite<Exception>() with { Limit = TimeSpan.FromSeconds(120) };

    private readonly IHost _host;

    private OrleansClient(IHost host, ulong clusterId) => (_host, ClusterId) = (host, clusterId);

    /// <summary>Gets the id of the cluster that this client connects to.</summary>
    public ulong ClusterId { get; }

    public IServiceProvider Services => _host.Services;

    public IGrainFactory Grains => _host.Services.GetRequiredService<IGrainFactory>();

    /// <summary>Gets the client that the application gets.</summary>
    public CoordinationClient Client => _host.Services.GetRequiredService<CoordinationClient>();

    /// <summary>Connects to the servers, and waits until their grains serve.</summary>
    /// <param name="urls">The client URLs of the servers.</param>
    /// <param name="tls">Returns the TLS options for each new connection; null for none.</param>
    /// <param name="configure">Sets the options of <see cref="Client"/>.</param>
    /// <param name="clusterId">The id of the cluster; null to ask for it, without a user.</param>
    public static async Task<OrleansClient> Start(
        IReadOnlyList<Uri> urls, Func<SslClientAuthenticationOptions>? tls = null, Action<CoordinationClientOptions>? configure = null,
        ulong? clusterId = null)
    {
        var id = clusterId ?? await Eventually.Returns(() => GetClusterId(urls[0], tls?.Invoke()), static _ => true, options: Starting);
        return await Eventually.Returns(() => Connect(urls, id, tls, configure), static _ => true, options: Starting);
    }

    /// <summary>Connects once, and throws if the grains do not serve.</summary>
    public static async Task<OrleansClient> Connect(
        IReadOnlyList<Uri> urls, ulong clusterId, Func<SslClientAuthenticationOptions>? tls = null,
        Action<CoordinationClientOptions>? configure = null)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.UseOrleansClient(client =>
        {
            client.Configure<ClusterOptions>(cluster => cluster.ClusterId = clusterId.ToString("x16", CultureInfo.InvariantCulture));
            client.UseStaticClustering([.. urls.Select(static url => new IPEndPoint(IPAddress.Parse(url.DnsSafeHost), url.Port))]);
            client.Configure<GatewayOptions>(static gateways => gateways.GatewayListRefreshPeriod = TimeSpan.FromSeconds(1));
            client.UseConnectionRetryFilter(static (_, _) => Task.FromResult(false));
            client.AddCoordinationClient(options =>
            {
                options.ConnectTimeout = TimeSpan.FromSeconds(10);
                configure?.Invoke(options);
            });
            if (tls is not null)
            {
                client.UseTls(options => Secure(options, tls));
            }
        });
        var connected = new OrleansClient(builder.Build(), clusterId);
        try
        {
            using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(15));
            await connected._host.StartAsync(limit.Token);
            await connected.Client.ListMembersAsync(limit.Token);
            return connected;
        }
        catch
        {
            await connected.DisposeAsync();
            throw;
        }
    }

    /// <summary>Returns another client of the store, which waits longer for a busy machine.</summary>
    public CoordinationClient Connect(Key keys) => GrainClient.Create(_host.Services, options =>
    {
        options.Namespace = keys;
        options.ConnectTimeout = TimeSpan.FromSeconds(10);
    });

    /// <summary>Returns what carries the calls of generated gRPC clients through grains.</summary>
    public CallInvoker CreateCalls(TimeSpan pingTimeout) =>
        GrainClient.CreateCalls(_host.Services, new CoordinationClientOptions { ConnectTimeout = pingTimeout }).Intercept(new Deadlines());

    public async ValueTask DisposeAsync()
    {
        // Orleans would wait for gateways that are gone.
        using var limit = new CancellationTokenSource(TimeSpan.FromSeconds(5));
        await _host.StopAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await ((IAsyncDisposable)_host).DisposeAsync();
    }

    private static async Task<ulong> GetClusterId(Uri url, SslClientAuthenticationOptions? tls)
    {
        using var handler = new SocketsHttpHandler();
        handler.SslOptions = tls ?? handler.SslOptions;
        using var channel = GrpcChannel.ForAddress(url, new GrpcChannelOptions { HttpHandler = handler });
        var members = await new Cluster.ClusterClient(channel).MemberListAsync(new MemberListRequest());
        return members.Header.ClusterId;
    }

    private static void Secure(TlsOptions options, Func<SslClientAuthenticationOptions> tls)
    {
        options.ClientCertificateMode = RemoteCertificateMode.AllowCertificate;
        options.OnAuthenticateAsClient = (_, handshake) =>
        {
            var (own, given) = ((SslClientAuthenticationOptions)handshake.SslClientAuthenticationOptions, tls());
            own.TargetHost = IPAddress.Loopback.ToString();
            own.CertificateChainPolicy = given.CertificateChainPolicy;
            own.ClientCertificates = given.ClientCertificates;
        };
    }
}
