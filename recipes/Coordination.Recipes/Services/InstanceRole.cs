namespace Coordination.Recipes;

/// <summary>Selects the leader, the followers or all instances of a service with an election.</summary>
internal enum InstanceRole
{
    /// <summary>All instances.</summary>
    Any = 0,

    /// <summary>The instance with the newest leadership.</summary>
    Leader = 1,

    /// <summary>All instances but the leader.</summary>
    Follower = 2,
}
