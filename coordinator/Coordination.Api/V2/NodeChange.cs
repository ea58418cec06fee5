using Coordination.Client;

namespace Coordination.Api.V2;

/// <summary>A change of the store that is ready to be committed.</summary>
/// <param name="Conditions">Conditions that hold until one of the nodes changes on which the plan is based.</param>
/// <param name="Operations">The operations.</param>
/// <param name="Describe">Returns the event for the revision of the commit.</param>
internal sealed record NodeChange(
    IReadOnlyList<Condition> Conditions, IReadOnlyList<Operation> Operations, Func<long, NodeEvent> Describe)
{
    /// <summary>Gets a key that the change writes only for watchers, and that is deleted afterwards; null for none.</summary>
    public Key? Temporary { get; init; }
}
