using Coordination.Protocol.Etcd;
using Coordination.Site.Tests.Deployment;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Site.Tests.Applications;

/// <summary>An ordinary user who leaks watch streams, and sends large reads and expensive transactions to one member.</summary>
internal sealed class GreedyClient(GrpcChannel channel, Metadata token, Journal journal) : IAsyncDisposable
{
    public const string Prefix = "data/greedy/";

    private const int OperationsMax = 128;

    private static readonly ByteString End = ByteString.CopyFromUtf8("data/greedy0");

    private readonly KV.KVClient _keys = new(channel);
    private readonly List<AsyncDuplexStreamingCall<WatchRequest, WatchResponse>> _streams = [];

    private CallOptions Options => new(token, DateTime.UtcNow.AddSeconds(60));

    public static async Task<GreedyClient> SignIn(Machine machine, Certificates certificates, Journal journal)
    {
        var channel = machine.Ports.OpenChannel(certificates.RootTls);
        var user = new AuthenticateRequest { Name = "shop", Password = Accounts.Password };
        var response = await Wait.For(() => new Auth.AuthClient(channel).AuthenticateAsync(user).ResponseAsync);
        return new GreedyClient(channel, new Metadata { { "token", response.Token } }, journal);
    }

    /// <summary>Writes 40 MB in large values, and 5,120 small keys.</summary>
    public async Task Fill()
    {
        var large = ByteString.CopyFrom(new byte[1_000_000]);
        for (var round = 0; round < 40; round++)
        {
            var write = new TxnRequest
            {
                Success =
                {
                    Enumerable.Range(0, OperationsMax).Select(number => new RequestOp
                    {
                        RequestPut = new PutRequest { Key = Key($"{round}/{number}"), Value = number == 0 ? large : ByteString.Empty },
                    }),
                },
            };
            await Wait.For(() => _keys.TxnAsync(write, Options).ResponseAsync);
        }
    }

    /// <summary>Sends all requests at once. The member may refuse any of them. The streams stay open until disposal.</summary>
    public async Task Flood()
    {
        var read = new RangeRequest { Key = Key(""), RangeEnd = End };
        var comparison = new Compare { Key = Key(""), RangeEnd = End, Result = Compare.Types.CompareResult.Greater, Version = 0 };
        var transaction = new TxnRequest
        {
            Compare = { Enumerable.Repeat(comparison, OperationsMax) },
            Success = { new RequestOp { RequestPut = new PutRequest { Key = Key("compared") } } },
        };
        var outcomes = await Task.WhenAll(
        [
            .. Enumerable.Range(0, 16).Select(_ => Try("read", () => _keys.RangeAsync(read, Options).ResponseAsync)),
            .. Enumerable.Range(0, 20).Select(_ => Try("transaction", () => _keys.TxnAsync(transaction, Options).ResponseAsync)),
            .. Enumerable.Range(0, 5_000).Select(_ => Try("watch", LeakWatch)),
        ]);
        journal.Note($"the greedy client: {string.Join(' ', outcomes.CountBy(static outcome => outcome))}");
    }

    public async ValueTask DisposeAsync()
    {
        _streams.ForEach(static stream => stream.Dispose());
        await channel.ShutdownAsync();
        channel.Dispose();
    }

    private static ByteString Key(string name) => ByteString.CopyFromUtf8($"{Prefix}{name}");

    private static async Task<string> Try(string name, Func<Task> call)
    {
        try
        {
            await call();
            return $"{name} served";
        }
        catch (RpcException refusal)
        {
            return $"{name} {refusal.StatusCode}";
        }
    }

    private async Task LeakWatch()
    {
        var stream = new Watch.WatchClient(channel).Watch(Options);
        _streams.Add(stream);
        await stream.RequestStream.WriteAsync(new WatchRequest { CreateRequest = new WatchCreateRequest { Key = Key("unchanged") } });
        await stream.ResponseStream.MoveNext();
    }
}
