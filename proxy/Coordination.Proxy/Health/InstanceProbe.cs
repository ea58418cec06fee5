using System.Net;
using Coordination.Discovery;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>
/// Checks the health of an instance once. HTTP and gRPC probes use the HTTP client of the service, with its TLS settings. Any thread.
/// </summary>
internal static class InstanceProbe
{
    /// <summary>Returns the problem of the instance, or null if it can serve. A warning is no problem.</summary>
    /// <exception cref="OperationCanceledException">
    /// The probe was cancelled, or this machine could not create a connection. A timeout is a fault of the instance.
    /// </exception>
    public static async Task<string?> FindFaultAsync(
        CheckDefinition check, ClusterState cluster, DestinationState destination, TimeProvider time, CancellationToken cancellationToken)
    {
        var instance = new Uri(destination.Model.Config.Address);
        using var limit = new CancellationTokenSource(check.Timeout, time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        ProbeResult result;
        try
        {
            var server = new UriBuilder(check.Scheme ?? instance.Scheme, check.Address ?? instance.IdnHost, check.Port ?? instance.Port);
            using var client = new HttpMessageInvoker(new SuspectGate.Bypass(cluster.Model.HttpClient));
            var prober = new Prober(client, SystemResolver.GetAddressesAsync)
            {
                KeepsConnections = true,
                Version = server.Port == instance.Port
                    ? DestinationTraits.FindHttpVersion(destination) ?? ClusterFactory.VersionOf(ClusterPolicy.Of(cluster.Model.Config))
                    : HttpVersion.Version11,
            };
            result = await prober.RunAsync(check.Probe, server.Uri, either.Token);
        }
        catch (Exception failure) when (LocalFaults.Contains(failure))
        {
            throw new OperationCanceledException("The proxy cannot make connections now.", failure, CancellationToken.None);
        }
        catch (Exception failure)
        {
            // For any other error, the instance is unhealthy: requests would fail as well.
            cancellationToken.ThrowIfCancellationRequested();
            result = limit.IsCancellationRequested ? ProbeResult.TimedOut(check.Timeout) : ProbeResult.Failed(failure);
        }

        return result.Health == InstanceHealth.Critical ? $"{result.Text.TrimEnd('.')}." : null;
    }
}
