using System.Text;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Tests.Admission;

/// <summary>The keys that the <see cref="WorstRequests"/> refer to.</summary>
internal static class WorstData
{
    public const int Megabyte = 1_000_000;

    /// <summary>The first revision of the 80 MB under <c>big/</c>, which are written first.</summary>
    public const long FirstRevision = 2;

    /// <summary>The lease of the 51,200 keys under <c>many/</c>. There are 10,000 more leases without keys.</summary>
    public const long LeaseWithKeys = 77;

    public static async Task WriteAsync(CallInvoker calls)
    {
        var keys = new KV.KVClient(calls);

        foreach (var ids in Enumerable.Range((int)LeaseWithKeys, 10_001).Chunk(100))
        {
            await Task.WhenAll(ids.Select(id => new Lease.LeaseClient(calls).LeaseGrantAsync(
                new LeaseGrantRequest { ID = id, TTL = 3_600 }, cancellationToken: TestContext.Current.CancellationToken).ResponseAsync));
        }

        // Zeros are the worst text for JSON, which needs six bytes for each.
        var large = new string('\0', Megabyte);
        await PutAsync(80, 1, static i => $"big/{i:00}", large);
        await PutAsync(51_200, 128, static i => $"many/{i:00000}", "v", LeaseWithKeys);
        await PutAsync(2, 1, static i => $"/tree/{i}", large);
        await PutAsync(2, 1, static i => $"consul/kv/big/{i}", large);
        await PutAsync(2, 1, static i => $"queues/dead/dead/{i + 1:D20}", large);
        await PutAsync(365, 5, static i => $"services/big/{i}", Instance($"\"text\":\"{new string('x', 100_000)}\""));
        var fields = string.Join(',', Enumerable.Range(0, 10_000).Select(static i => $"\"{i}\":\"\""));
        await PutAsync(40, 5, static i => $"services/fields/{i}", Instance(fields));
        await PutAsync(1, 1, static _ => "services/small/1", Instance(""));

        async Task PutAsync(int count, int together, Func<int, string> keyOf, string text, long lease = 0)
        {
            var value = ByteString.CopyFrom(text, Encoding.UTF8);
            foreach (var chunk in Enumerable.Range(0, count).Chunk(together))
            {
                var puts = chunk.Select(i => new PutRequest { Key = ByteString.CopyFromUtf8(keyOf(i)), Value = value, Lease = lease });
                var txn = new TxnRequest { Success = { puts.Select(static put => new RequestOp { RequestPut = put }) } };
                await keys.TxnAsync(txn, cancellationToken: TestContext.Current.CancellationToken);
            }
        }
    }

    private static string Instance(string metadata) => """{"address":"127.0.0.9","port":9,"metadata":{""" + metadata + "}}";
}
