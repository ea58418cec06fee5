using System.Net;
using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Consul;
using Coordination.Discovery;
using Coordination.Server.Http;
using Grpc.Core;

namespace Coordination.Server.Discovery;

/// <summary>Connects Consul's API to the store and the users of this member.</summary>
internal sealed class ConsulHost(
    NodeOptions options, RegistryHost registry, LocalClients clients, BasicSignIn signIn, CallerIdentification callers, UserLimits limits,
    HttpWaits waits, LeaderMonitor leaders, HttpGuard guard, ILoggerFactory loggers)
{
    private readonly BrowserAccess _browsers = new(options);

    public ConsulServer CreateServer() => new(
        new ConsulOptions
        {
            Listen = options.ConsulListen,
            Datacenter = options.ConsulDatacenter,
            NodeName = options.ConsulNode ?? options.Name,
            NodeMeta = options.ConsulNodeMeta,
            IsMember = true,
            ChecksLoopback = new CheckNetworks(options.CheckNetworks).IsAllowed(IPAddress.Loopback),
            Client = registry.Client,
            Registry = registry.Copy,
            Guard = guard,
            SignIn = SignInAsync,
            HasLeader = () => leaders.HasLeader,
            GetAddress = _ => Task.FromResult(
                options.AdvertiseClientUrls.FirstOrDefault(static url => url.Port >= 0)?.IdnHost ?? Environment.MachineName),
        },
        loggers);

    /// <summary>Finds the user in the same way as for the member's own HTTP API.</summary>
    private async ValueTask<CoordinationClient> SignInAsync(HttpContext http, Credentials credentials)
    {
        if (_browsers.FindHostRefusal(http.Request) is { } wrongHost)
        {
            throw new ConsulException(StatusCodes.Status421MisdirectedRequest, wrongHost);
        }

        http.Request.Headers.Authorization = credentials.Authorization;
        try
        {
            await signIn.AcceptAsync(http);
            var caller = await callers.IdentifyAsync(http.Features);
            if (limits.IsOn)
            {
                limits.Admit(caller, null);
            }

            if (CallPolicies.ConsulValues.IsWaiting(http.Request))
            {
                waits.Charge(http, caller);
            }

            return caller.Identify() is { User: var user } ? clients.Get(user) : clients.Anonymous;
        }
        catch (RpcException refusal)
        {
            throw CallFailure.Refusal(refusal.Status, refusal);
        }
    }
}
