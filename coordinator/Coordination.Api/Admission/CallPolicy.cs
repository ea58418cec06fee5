using Coordination.Partitioning.Memory;

namespace Coordination.Api.Admission;

/// <summary>What an entry point declares for its admission. In ASP.NET's pipeline, it is metadata of the endpoint.</summary>
/// <param name="Priority">The priority of its calls.</param>
/// <param name="Payload">The content of its messages.</param>
internal sealed record CallPolicy(Priority Priority, Payload Payload = Payload.Text)
{
    /// <summary>Gets a value that indicates whether a call is a stream that keeps leases alive, and counts as a session.</summary>
    public bool IsRenewal { get; init; }

    /// <summary>Gets the query parameter that makes a request wait for events, and the memory of that wait.</summary>
    public (string Parameter, int Bytes)? Wait { get; init; }

    /// <summary>Returns whether a request has the parameter of <see cref="Wait"/>.</summary>
    public bool IsWaiting(HttpRequest request) => Wait is var (parameter, _) && request.Query.ContainsKey(parameter);

    /// <summary>Returns whether a request waits at the <see cref="OverloadGate"/>. Scans of short ones have their own limits.</summary>
    public bool TakesTurns(long length) => Priority < Priority.Urgent && length >= Payload switch
    {
        Payload.Put => ClientMemory.LargeBytesMin,
        Payload.Bytes or Payload.Range => Cost.CountedBytesMin,
        _ => 0,
    };
}
