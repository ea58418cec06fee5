using Coordination.Api.Admission;

namespace Coordination.Api.Calls;

/// <summary>A method that is served.</summary>
/// <param name="FullName">Its path.</param>
/// <param name="Counters">What happens to it.</param>
/// <param name="SignsIn">
/// Whether the method signs users in. It is called without a user, and ignores tokens: old clients send their expired one.
/// </param>
/// <param name="IsWatch">Whether each call is a watch for the limits of its user.</param>
/// <param name="IsCarrier">Whether it only carries calls of other methods. Then only these count for the limits of its user.</param>
internal sealed record MethodBinding(
    string FullName, MethodCounters Counters, bool SignsIn = false, bool IsWatch = false, bool IsCarrier = false)
{
    public CallPolicy Policy { get; init; } = CallPolicies.Of(FullName);
}
