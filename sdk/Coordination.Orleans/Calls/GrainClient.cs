using System.Diagnostics.Metrics;
using System.Net;
using System.Net.Sockets;
using Coordination.Silo.Contracts;
using Grpc.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Orleans;
using Orleans.Messaging;
using Orleans.Runtime;
using Orleans.Serialization;

namespace Coordination.Orleans;

/// <summary>Creates clients of the store's grains, in the container of an Orleans client or of a silo.</summary>
internal static class GrainClient
{
    /// <summary>A placeholder for the endpoint, which appears in logs and errors. The client never connects to it.</summary>
    private static readonly Uri Address = new("http://orleans-grains");

    /// <summary>Registers the client, and the grain interfaces, which Orleans would not find in an indirect reference.</summary>
    public static void Add(IServiceCollection services, Action<CoordinationClientOptions>? configure)
    {
        services.AddSerializer(static types => types.AddAssembly(typeof(IStoreGrain).Assembly));
        ExceptionTypes.AddTo(services);
        services.Replace(ServiceDescriptor.Singleton(provider => Create(provider, configure)));
        ClientServices.AddTo(services);
    }

    /// <exception cref="OrleansConfigurationException">The options have endpoints.</exception>
    public static CoordinationClient Create(IServiceProvider services, Action<CoordinationClientOptions>? configure = null)
    {
        var options = new CoordinationClientOptions
        {
            LoggerFactory = services.GetService<ILoggerFactory>(),
            MeterFactory = services.GetService<IMeterFactory>(),
            GetOwnAddress = () => GetOwnAddress(services),
        };
        configure?.Invoke(options);
        if (options.Endpoints.Count > 0 || options.Tls is not null)
        {
            throw new OrleansConfigurationException(
                $"{nameof(options.Endpoints)} and {nameof(options.Tls)} have no effect with AddCoordinationClient, which uses Orleans' "
                + "connections. Remove them, or use AddCoordination for a client with connections of its own.");
        }

        options.Endpoints.Add(Address);
        options.CallInvokers = _ => CreateCalls(services, options);
        options.CallInvokersServeExtensions = true;
        return new CoordinationClient(options);
    }

    public static bool CallsGrains(CoordinationClient client) => client.Endpoints is [var endpoint] && endpoint == Address;

    /// <summary>Creates a call invoker that sends calls to the grains.</summary>
    public static CallInvoker CreateCalls(IServiceProvider services, CoordinationClientOptions? options = null)
    {
        options ??= new CoordinationClientOptions();
        var isInSilo = services.GetService<ILocalSiloDetails>() is not null;

        // Orleans creates providers, and so their client, before the grain factory can be created.
        var grains = new Lazy<IGrainFactory>(services.GetRequiredService<IGrainFactory>, LazyThreadSafetyMode.PublicationOnly);
        return new GrainCalls(new StoreRoutes(grains, isInSilo, options.ConnectTimeout, options.TimeProvider));
    }

    /// <summary>Returns the address of the silo, or the one from which this machine reaches a gateway.</summary>
    private static IPAddress GetOwnAddress(IServiceProvider services)
    {
        if (services.GetService<ILocalSiloDetails>() is { } silo)
        {
            return silo.SiloAddress.Endpoint.Address;
        }

        var gateways = Blocking.Wait(() => services.GetRequiredService<IGatewayListProvider>().GetGatewaysAsync());
        var gateway = gateways.Count > 0
            ? new IPEndPoint(IPAddress.Parse(gateways[0].DnsSafeHost), gateways[0].Port)
            : throw new UnavailableException("No gateway is known, so the address of this machine in their network is unknown.", null);

        // This only asks the system for a route; nothing is sent.
        using var socket = new Socket(gateway.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
        socket.Connect(gateway);
        return ((IPEndPoint)socket.LocalEndPoint!).Address;
    }
}
