using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy;

/// <summary>The leader of a service, with the fencing token of its leadership.</summary>
internal readonly record struct LeaderDestination(DestinationState Destination, FencingToken Token);
