using Coordination.Replication;
using Coordination.StateMachine.Access;

namespace Coordination.Partitioning.Access;

/// <summary>
/// Access control as this member knows it, from its replica of partition 0. The rules are checked where requests are executed; this class
/// only identifies who sent them. Thread-safe.
/// </summary>
/// <param name="home">The replica of partition 0.</param>
internal sealed class AccessControl(PartitionReplica home)
{
    /// <summary>Gets the current rules.</summary>
    public AccessRules Rules => home.View.Access;

    /// <summary>Gets a value that indicates whether requests need a user.</summary>
    public bool IsEnabled => Rules.Status.IsEnabled;

    /// <summary>Gets a value that indicates whether the other members can change the rules without this one.</summary>
    public bool MayBeOutdated => home.LacksEntries;

    /// <summary>Gets the caller for requests of the server itself.</summary>
    public CommandCaller? Server => IsEnabled ? CommandCaller.Server : null;
}
