using Coordination.Faults.Tests.Members;
using Google.Protobuf;

namespace Coordination.Faults.Tests;

/// <summary>One short log entry concerns all keys of a member whose memory for keys is nearly full.</summary>
public sealed class LargeEntryTests
{
    /// <summary>The server takes this as the limit of a container, and keeps a heap of 72 MiB.</summary>
    private const int HeapMebibytes = 108;

    private const int Keys = 120_000;
    private const int KeysPerTransaction = 1_000;
    private const long Lease = 7;

    private static readonly Etcd.RangeRequest Count = new() { Key = Bytes("k/"), RangeEnd = Bytes("k0"), CountOnly = true };

    [Fact]
    public async Task A_member_refuses_to_move_all_its_keys_and_survives_the_end_of_their_lease()
    {
        await using var cluster = await FaultyCluster.Start(new ClusterSettings { Members = 1 });
        var member = cluster.Members[0];
        member.HeapMebibytes = HeapMebibytes;
        member.ExtraFlags = [FormattableString.Invariant($"--max-txn-ops={KeysPerTransaction}")];
        await Restart(cluster, member);
        await cluster.Insist(member, "grant a lease", static calls => calls.Grant(Lease, 3_600));
        for (var first = 0; first < Keys; first += KeysPerTransaction)
        {
            await cluster.Insist(member, "put keys", calls => calls.Txn(Puts(first)));
        }

        var refusal = await Assert.ThrowsAsync<RpcException>(() => member.Calls.CreatePartition("k/", 1));
        Assert.Contains($"moving {Keys} keys needs about", refusal.Status.Detail, StringComparison.Ordinal);

        // On a busy machine, the call times out before the revocation ends.
        await ((Task)member.Calls.Revoke(Lease)).ConfigureAwait(
            ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await AwaitNoKeys(cluster, member);

        // The entry is applied again.
        await Restart(cluster, member);
        await AwaitNoKeys(cluster, member);
    }

    private static async Task AwaitNoKeys(FaultyCluster cluster, TestMember member) => await cluster.Insist(
        member, "have no keys", static calls => calls.Range(Count, TestContext.Current.CancellationToken),
        static found => found.Count == 0);

    private static async Task Restart(FaultyCluster cluster, TestMember member)
    {
        await member.Kill();
        member.Start();
        await cluster.AwaitServing(cluster.Members);
    }

    private static ByteString Bytes(string text) => ByteString.CopyFromUtf8(text);

    private static Etcd.TxnRequest Puts(int first) => new()
    {
        Success =
        {
            Enumerable.Range(first, KeysPerTransaction).Select(static key => new Etcd.RequestOp
            {
                RequestPut = new Etcd.PutRequest { Key = Bytes(FormattableString.Invariant($"k/{key:d12}")), Lease = Lease },
            }),
        },
    };
}
