using System.Net;
using System.Net.Sockets;
using Coordination.Discovery;
using Grpc.Core;
using Grpc.Health.V1;
using Grpc.Net.Client;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Checks the health of an instance once. HTTP and gRPC probes use the HTTP client of the service, with its TLS settings. Any thread.
/// </summary>
internal static class InstanceProbe
{
    /// <summary>Returns the problem of the instance, or null if it is healthy.</summary>
    /// <exception cref="OperationCanceledException">
    /// The probe was cancelled, or this machine could not create a connection. A timeout is a fault of the instance.
    /// </exception>
    public static async Task<string?> FindFaultAsync(
        ProbePolicy probe, ServicePolicy policy, ClusterState cluster, Uri address, TimeProvider time, CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(policy.HealthTimeout ?? ProbePolicy.TimeoutDefault, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            return probe.Kind switch
            {
                ProbeKind.Http => await ProbeHttpAsync(probe.Target, policy, cluster, address, either.Token),
                ProbeKind.Grpc => await ProbeGrpcAsync(probe.Target, cluster, address, either.Token),
                ProbeKind.Tcp => await ConnectAsync(address, either.Token),
                _ => null,
            };
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            return "It does not respond in time.";
        }
        catch (Exception failure) when (LocalFaults.Contains(failure))
        {
            throw new OperationCanceledException("The proxy cannot make connections now.", failure, CancellationToken.None);
        }
        catch (Exception failure) when (failure is not OperationCanceledException)
        {
            // For any other error, the instance is unhealthy: requests would fail as well.
            cancellationToken.ThrowIfCancellationRequested();
            return limit.IsCancellationRequested ? "It does not respond in time."
                : failure is RpcException rpc ? rpc.Status.Detail
                : failure.Message;
        }
    }

    private static async Task<string?> ProbeHttpAsync(
        string path, ServicePolicy policy, ClusterState cluster, Uri address, CancellationToken cancellationToken)
    {
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(address, path))
        {
            Version = ClusterFactory.VersionOf(policy),
            VersionPolicy = HttpVersionPolicy.RequestVersionExact,
        };
        using var response = await cluster.Model.HttpClient.SendAsync(request, cancellationToken);
        return response.IsSuccessStatusCode ? null : $"It responds with {(int)response.StatusCode}.";
    }

    private static async Task<string?> ProbeGrpcAsync(
        string service, ClusterState cluster, Uri address, CancellationToken cancellationToken)
    {
        using var handler = new ClientHandler(cluster.Model.HttpClient);
        using var channel = GrpcChannel.ForAddress(address, new GrpcChannelOptions { HttpHandler = handler });
        var answer = await new Grpc.Health.V1.Health.HealthClient(channel)
            .CheckAsync(new HealthCheckRequest { Service = service }, cancellationToken: cancellationToken);
        return answer.Status == HealthCheckResponse.Types.ServingStatus.Serving ? null : $"Its gRPC health is {answer.Status}.";
    }

    private static async Task<string?> ConnectAsync(Uri address, CancellationToken cancellationToken)
    {
        using var socket = new Socket(SocketType.Stream, ProtocolType.Tcp);
        await SystemResolver.ConnectAsync(socket, new DnsEndPoint(address.IdnHost, address.Port), cancellationToken);
        return null;
    }

    /// <summary>Lets gRPC use a shared client without disposing it.</summary>
    private sealed class ClientHandler(HttpMessageInvoker client) : HttpMessageHandler
    {
        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken) =>
            client.SendAsync(request, cancellationToken);
    }
}
