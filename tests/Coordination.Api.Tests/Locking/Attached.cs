using Coordination.EmbeddedNodes;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using Grpc.Net.Client;
using static Coordination.Api.Tests.Requests.ShortRequests;

namespace Coordination.Api.Tests.Locking;

/// <summary>A lock stream of a real member, without the .NET client.</summary>
internal sealed class Attached(CallInvoker calls, Metadata? headers = null) : IDisposable
{
    public const long LeaseId = 7;

    private readonly AsyncDuplexStreamingCall<LockStreamRequest, LockStreamResponse> _call =
        new LockStreams.LockStreamsClient(calls).Attach(headers, cancellationToken: Cancelled);

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    public static async Task<GrpcChannel> ConnectAsync(SingleNode node)
    {
        var channel = GrpcChannel.ForAddress(node.Node.ClientUrl);
        await new Lease.LeaseClient(channel).LeaseGrantAsync(new() { ID = LeaseId, TTL = 3600 }, cancellationToken: Cancelled);
        return channel;
    }

    public static LockOperation Acquire(long number, string key, long lease = LeaseId) => new()
    {
        Number = number,
        Acquire = new() { Key = Key(key), LeaseId = lease, Queue = Key(key[..(key.LastIndexOf('/') + 1)]), Permits = 1 },
    };

    /// <summary>Sends one request, and returns the first event of each operation.</summary>
    public async Task<LockEvent[]> SendAsync(params LockOperation[] operations)
    {
        await _call.RequestStream.WriteAsync(new LockStreamRequest { Operations = { operations } }, Cancelled);
        return await ReadAsync(operations.Length);
    }

    /// <summary>Returns the next events in the order of their numbers.</summary>
    public async Task<LockEvent[]> ReadAsync(int count)
    {
        List<LockEvent> events = [];
        while (events.Count < count && await _call.ResponseStream.MoveNext(Cancelled))
        {
            events.AddRange(_call.ResponseStream.Current.Events);
        }

        return [.. events.OrderBy(static one => one.Number)];
    }

    public void Dispose() => _call.Dispose();
}
