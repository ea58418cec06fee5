using Google.Protobuf;

namespace Coordination.Client.Tests.Servers;

/// <summary>A watch stream at a <see cref="FakeServer"/>, which the test serves.</summary>
public sealed class WatchCall(IAsyncStreamReader<Etcd.WatchRequest> requests, ServerCallContext context)
    : StreamCall<Etcd.WatchRequest, Etcd.WatchResponse>(requests)
{
    /// <summary>Gets the token of the client.</summary>
    public string? Token { get; } = context.RequestHeaders.GetValue("authorization");

    /// <summary>Creates a change of a key at a revision.</summary>
    public static Etcd.Event Put(string key, long revision) => new()
    {
        Kv = new Etcd.KeyValue { Key = ByteString.CopyFromUtf8(key), ModRevision = revision, CreateRevision = revision, Version = 1 },
    };

    /// <summary>Reads the client's watch request, and responds that the watch was created at a revision.</summary>
    public async Task<Etcd.WatchCreateRequest> Create(long revision)
    {
        var request = await NextRequest();
        await Send(new Etcd.WatchResponse { Created = true, Header = new Etcd.ResponseHeader { Revision = revision } });
        return request;
    }

    /// <summary>Reads the client's watch request.</summary>
    public async Task<Etcd.WatchCreateRequest> NextRequest() => (await Read()).CreateRequest;

    /// <summary>Sends changes in one message.</summary>
    public Task Send(params IEnumerable<Etcd.Event> events) => Send(isPart: false, events);

    /// <summary>Sends changes in one message, which can be a fragment.</summary>
    public Task Send(bool isPart, params IEnumerable<Etcd.Event> events) => Send(new Etcd.WatchResponse
    {
        Header = new Etcd.ResponseHeader { Revision = 1_000 },
        Fragment = isPart,
        Events = { events },
    });
}
