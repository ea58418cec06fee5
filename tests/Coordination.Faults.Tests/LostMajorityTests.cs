using Coordination.Faults.Tests.Load;
using Coordination.Faults.Tests.Members;
using Coordination.Linearizability.Store;
using Google.Protobuf;

namespace Coordination.Faults.Tests;

/// <summary>Deletes two of three members, and continues with the third one.</summary>
public sealed class LostMajorityTests
{
    private const int Keys = 200;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Last_member_continues_with_all_data_and_new_members_join_it()
    {
        await using var cluster = await FaultyCluster.Start();
        var last = cluster.Members[0];
        await cluster.Partitions.Create(KeySpace.Movable, new Random(1), Token);
        await Task.WhenAll(KeySpace.All.Select(space => Write(cluster, last, space)));
        var before = await ReadAll(cluster, last);

        await Task.WhenAll(cluster.Members.Select(member => member.Kill()));
        foreach (var lost in cluster.Members.Skip(1))
        {
            lost.IsMember = false;
            lost.DeleteData();
        }

        last.ExtraFlags = ["--force-new-cluster"];
        last.Start();
        await cluster.AwaitServing([last]);

        Assert.Equal(before, await ReadAll(cluster, last));
        var members = await cluster.Insist(last, "list the members", static calls => calls.ListMembers());
        Assert.Equal([last.Name], members.Select(static member => member.Name));
        Assert.Contains("removed member", last.Output, StringComparison.Ordinal);
        await Task.WhenAll(KeySpace.All.Select(space => Write(cluster, last, space)));

        await last.Kill();
        last.ExtraFlags = [];
        last.Start();
        await cluster.AwaitServing([last]);
        MemberChanges changes = new(cluster);
        foreach (var added in cluster.Members.Skip(1))
        {
            await changes.Add(added);
        }

        before = await ReadAll(cluster, last);
        foreach (var member in cluster.Members)
        {
            Assert.Equal(before, await ReadAll(cluster, member));
        }

        await cluster.Insist(
            last, "have three replicas of the partition", static calls => calls.Partitions(),
            until: static all => all.Single(static partition => partition.Id != 0).Replicas.Count >= 3);
    }

    private static async Task Write(FaultyCluster cluster, TestMember member, KeySpace space)
    {
        for (var i = 0; i < Keys; i++)
        {
            var put = new Etcd.PutRequest
            {
                Key = ByteString.CopyFromUtf8(space.Key($"k{i:d4}")),
                Value = ByteString.CopyFromUtf8($"{i}"),
            };
            await cluster.Insist(member, "accept a write", calls => calls.Put(put));
        }
    }

    private static async Task<string[]> ReadAll(FaultyCluster cluster, TestMember member)
    {
        List<string> found = [];
        foreach (var space in KeySpace.All)
        {
            var request = StoreMessages.Range(new StoreRequest.Read(space.Range));
            var read = await cluster.Insist(member, "serve", calls => calls.Range(request, Token));
            found.AddRange(read.Kvs.Select(StoreMessages.Record).Select(static record => $"{record}"));
        }

        return [.. found];
    }
}
