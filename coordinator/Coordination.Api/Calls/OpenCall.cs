using Coordination.Api.Access;
using Coordination.Api.Applications;
using Coordination.Api.Audit;

namespace Coordination.Api.Calls;

/// <summary>What the <see cref="CallBoundary"/> keeps while a unary call runs.</summary>
/// <param name="Binding">The method.</param>
/// <param name="Began">The timestamp of its start.</param>
/// <param name="Record">Its entry for the audit log; null without that log.</param>
internal readonly record struct OpenCall(MethodBinding Binding, long Began, AuditedCall? Record)
{
    /// <summary>Gets the caller; null until it is identified.</summary>
    public Caller? Caller { get; init; }

    public ApplicationAccount? Account { get; init; }
}
