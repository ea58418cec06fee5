using Coordination.Api.Access;
using Coordination.Api.Admission;
using Coordination.Api.Calls;
using Coordination.Protocol.Etcd;
using Coordination.StateMachine.Mvcc.Index;
using Grpc.Core;

namespace Coordination.Api.Watching;

/// <summary>The client of a call of the Watch service.</summary>
/// <param name="NeedsLeader">Whether the call ends when the member has no leader.</param>
internal sealed record WatchOwner(bool NeedsLeader)
{
    private const string UserAgentOfNode = "grpc-node";

    /// <summary>
    /// Gets a value that indicates whether events have to wait after a watch was created. The npm package etcd3 drops events until the
    /// application has added a listener, which it can do only after the watch was created.
    /// </summary>
    public bool ListensLate { get; init; }

    /// <summary>Gets the address and the user of the client, for messages.</summary>
    public string Name { get; init; } = "the server's own services";

    /// <summary>Gets a value that indicates whether the client has a watch for each partition, and notices new partitions.</summary>
    public bool KnowsPartitions { get; init; }

    /// <summary>Gets the function that returns why the client may not watch a range, or null if it may.</summary>
    public Func<KeyRange, Status?> FindRefusal { get; init; } = static _ => null;

    /// <summary>Gets the check that ends the call when its user may no longer have its watches; null without a user.</summary>
    public StreamAccess? Access { get; init; }

    /// <summary>Gets the action for a watch that was refused because of its user.</summary>
    public Action<WatchCreateRequest, Status>? OnRefused { get; init; }

    /// <summary>Gets the account of the call and its watches; null for clients in this process.</summary>
    public StreamAccount? Account { get; init; }

    /// <summary>Gets a value that indicates whether the client is a recipe, whose call has reserved the memory of the watch.</summary>
    public bool IsInProcess => Counters is null;

    /// <summary>Gets the action that breaks the call when it ends in the middle of a response, where no status can follow.</summary>
    public Action? Abort { get; init; }

    /// <summary>Gets the counters for the call; null for calls in this process.</summary>
    public MethodCounters? Counters { get; init; }

    /// <summary>Reads the metadata of a call.</summary>
    /// <param name="headers">The metadata.</param>
    /// <param name="findRefusal">See <see cref="FindRefusal"/>.</param>
    /// <param name="counters">See <see cref="Counters"/>.</param>
    public static WatchOwner Of(IHeaderDictionary headers, Func<KeyRange, Status?> findRefusal, MethodCounters counters) =>
        new(headers["hasleader"] == "true")
        {
            FindRefusal = findRefusal,
            ListensLate = headers.UserAgent.ToString().Contains(UserAgentOfNode, StringComparison.Ordinal),
            KnowsPartitions = headers["knows-partitions"] == "true",
            Counters = counters,
        };

    /// <summary>Counts a request of the call.</summary>
    public void OnReceived(WatchRequest request)
    {
        Counters?.OnReceived();
        Counters?.OnReceivedBytes(request.CalculateSize());
    }

    /// <summary>Counts responses of the call.</summary>
    public void OnSent(int responses, long bytes)
    {
        Counters?.OnSent(responses);
        Counters?.OnSentBytes(bytes);
        Account?.OnSent(bytes);
    }
}
