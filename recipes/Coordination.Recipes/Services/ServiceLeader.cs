namespace Coordination.Recipes;

/// <summary>The rules for the leader of a service that the proxy, DNS, lists and clients share; see docs/guides/leaders.md.</summary>
internal static class ServiceLeader
{
    /// <summary>The request header with the fencing token of the leadership that a request is meant for.</summary>
    public const string TokenHeader = "X-Coordination-Leader-Token";

    /// <summary>The status with which an instance refuses a request without processing it (RFC 9110, section 15.5.20).</summary>
    public const int RefusedStatus = 421;

    public const string LeaderName = "leader";
    public const string FollowerName = "follower";

    /// <summary>How long a request waits for a leader.</summary>
    public static readonly TimeSpan WaitDefault = TimeSpan.FromSeconds(5);

    /// <summary>Returns the instance with the greatest token, and the first one of several; null if none has announced one.</summary>
    /// <param name="instances">All instances, sorted. Without the critical ones, an earlier leader could be the result.</param>
    public static ServiceInstance? Find(IEnumerable<ServiceInstance> instances) =>
        instances.Where(static instance => instance.LeaderToken is not null).MaxBy(static instance => instance.LeaderToken);

    /// <summary>Returns whether the instances of a service elect a leader.</summary>
    public static bool HasElection(IEnumerable<ServiceInstance> instances) =>
        instances.Any(static instance => instance is not { Election: null, LeaderToken: null });

    /// <summary>Returns the role with a name, in any case; null for another text.</summary>
    public static InstanceRole? FindRole(string name) =>
        name.Equals(LeaderName, StringComparison.OrdinalIgnoreCase) ? InstanceRole.Leader
        : name.Equals(FollowerName, StringComparison.OrdinalIgnoreCase) ? InstanceRole.Follower
        : name.Equals("any", StringComparison.OrdinalIgnoreCase) ? InstanceRole.Any
        : null;
}
