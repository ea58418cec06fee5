using Coordination.Raft.Identity;
using Coordination.Replication.Proposals;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.Transport;

namespace Coordination.Replication.Tests.Network;

/// <summary>Tests three members with real connections.</summary>
public sealed class NetworkedClusterTests : IAsyncLifetime
{
    private static readonly PartitionReplicaOptions Options = new() { FlushEntries = 100, CatchUpEntries = 50, CachedValueBytes = 1_000 };

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coordination-members-");
    private readonly SortedDictionary<ulong, NetworkedMember> _members = [];
    private readonly SortedDictionary<ulong, Uri> _urls = [];

    public async ValueTask InitializeAsync()
    {
        for (ulong id = 1; id <= 3; id++)
        {
            _members[id] = await NetworkedMember.ListenAsync(id, FolderOf(id));
            _urls[id] = _members[id].Url;
        }

        await Task.WhenAll(_members.Values.Select(member => member.OpenAsync(_urls, Options)));
        await Task.WhenAll(_members.Values.Select(member => member.Replica.Started)).WaitAsync(TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var member in _members.Values)
        {
            await member.DisposeAsync();
        }

        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Concurrent_writes_through_all_members_are_applied_once_and_readable_everywhere()
    {
        var outcomes = await Task.WhenAll(Enumerable.Range(0, 900).Select(
            i => _members[(ulong)(1 + (i % 3))].PutAsync($"key-{i}", $"{i}")));
        Assert.All(outcomes, outcome => Assert.Equal(ProposalEnd.Applied, outcome.End));
        Assert.Equal(Enumerable.Range(2, 900).Select(i => (long)i), outcomes.Select(outcome => outcome.Result.Revision).Order());
        foreach (var member in _members.Values)
        {
            Assert.Equal("899", await member.ReadAsync("key-899"));
        }
    }

    [Fact]
    public async Task Concurrent_renewals_through_all_members_get_the_results_of_their_own_leases()
    {
        // The time to live of each lease is its id. The last lease does not exist.
        long[] leases = [.. Enumerable.Range(600, 31).Select(static id => (long)id)];
        await Task.WhenAll(leases[..^1].Select(id => _members[1].Replica.ProposeAsync(new LeaseGrantCommand(id, id))));

        var answers = await Task.WhenAll(leases.Select(
            id => _members[(ulong)(1 + (id % 3))].Replica.Leases.RenewAsync(id, canWait: id > 610).AsTask()));

        Assert.All(answers, static answer => Assert.True(answer.IsConfirmed));
        Assert.Equal([.. leases[..^1], 0], answers.Select(static answer => answer.GrantedSeconds));

        // Separate renewals would hide a batch that the leader does not understand.
        var follower = _members.Values.First(static member => !member.Replica.IsLeader);
        var results = await Eventually.Returns(
            () => follower.Replicas.RenewAsync(new ReplicaId(follower.Replica.GetStatus().Leader), default, [630, 601], canWait: true),
            static results => results.Length > 0);
        Assert.Equal([0, 601], results);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Member_that_was_stopped_for_long_gets_a_snapshot()
    {
        var away = _members.Values.First(member => !member.Replica.IsLeader).Id;
        await _members[away].DisposeAsync();
        var other = _members.Values.First(member => member.Id != away);
        var missed = other.Replica.GetStatus().CommittedIndex;
        NetworkedMember[] running = [.. _members.Values.Where(member => member.Id != away)];

        // Logs are compacted in the background, which a slow disk delays.
        for (var i = 0; i < 600 || await running[0].Replica.FindLogBaseAsync() <= missed
            || await running[1].Replica.FindLogBaseAsync() <= missed; i++)
        {
            Assert.Equal(ProposalEnd.Applied, (await other.PutAsync($"key-{i % 100}", $"{i}")).End);
        }

        // Another program may have taken the previous port.
        _members[away] = await NetworkedMember.ListenAsync(away, FolderOf(away));
        _urls[away] = _members[away].Url;
        foreach (var member in running)
        {
            await member.Replicas.Network.SetAsync(new MemberId(away), [_urls[away]]);
        }

        await _members[away].OpenAsync(_urls, Options);
        for (var i = 600; i < 700; i++)
        {
            Assert.Equal(ProposalEnd.Applied, (await other.PutAsync($"key-{i % 100}", $"{i}")).End);
        }

        Assert.Equal("699", await _members[away].ReadAsync("key-99"));
        Assert.Equal(ProposalEnd.Applied, (await _members[away].PutAsync("after", "1")).End);
        Assert.Contains(Directory.GetDirectories(Path.Combine(FolderOf(away), "state")), IsInstalled);
        var hashes = new List<uint>();
        foreach (var member in _members.Values)
        {
            var read = await member.Replica.ReadAsync();
            Assert.Equal(ApplyError.None, read.View!.Hash(0, out var hash));
            hashes.Add(hash);
        }

        Assert.Single(hashes.Distinct());
    }

    private static bool IsInstalled(string path) => Path.GetFileName(path).StartsWith("0.", StringComparison.Ordinal);

    private string FolderOf(ulong id) => Path.Combine(_folder.FullName, $"{id}");
}
