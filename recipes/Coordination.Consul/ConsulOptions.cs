using System.Collections.ObjectModel;
using System.Net;

namespace Coordination.Consul;

/// <summary>What a program gives to the API that it hosts.</summary>
internal sealed record ConsulOptions
{
    public required IReadOnlyList<IPEndPoint> Listen { get; init; }

    /// <summary>Gets the client that follows the store, and that writes the results of expired checks and sessions.</summary>
    public required CoordinationClient Client { get; init; }

    /// <summary>Gets the copy of the registry, which the program keeps up to date.</summary>
    public required RegistryCopy Registry { get; init; }

    /// <summary>Gets the copies of the other sites' registries. Each site is a datacenter.</summary>
    public IReadOnlyList<RegistryCopy> Sites { get; init; } = [];

    /// <summary>Gets the function that returns the current state of the sites.</summary>
    public Func<SiteSet> GetSites { get; init; } = static () => SiteSet.None;

    /// <summary>Gets the function that returns the client for the user of a request. All requests are made with that client.</summary>
    public required Func<HttpContext, Credentials, ValueTask<CoordinationClient>> SignIn { get; init; }

    /// <summary>Gets the function that returns the address of this machine, for local services that register without one.</summary>
    public required Func<CancellationToken, Task<string>> GetAddress { get; init; }

    /// <summary>Gets what admits connections and requests; null to admit all.</summary>
    public HttpGuard? Guard { get; init; }

    public Func<bool> HasLeader { get; init; } = static () => true;

    public string NodeName { get; init; } = Environment.MachineName;

    public IReadOnlyDictionary<string, string> NodeMeta { get; init; } = ReadOnlyDictionary<string, string>.Empty;

    /// <summary>Gets a value that indicates whether the agent is an instance of the service <c>consul</c>.</summary>
    public bool IsMember { get; init; }

    /// <summary>Gets a value that indicates whether the agent runs the checks of loopback addresses for its machine.</summary>
    public bool ChecksLoopback { get; init; } = true;

    /// <summary>Gets the name of this machine. All of its agents share the ids of its services.</summary>
    public string Machine { get; init; } = Dns.GetHostName();

    public string Datacenter { get; init; } = DiscoveryHostOptions.ConsulDatacenterDefault;

    /// <summary>Gets the clock for the time that an instance is critical.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;
}
