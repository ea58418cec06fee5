using Coordination.Replication.Proposals;
using Coordination.Replication.Reads;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;

namespace Coordination.Replication.Tests.Hosting;

public sealed class PartitionHostTests
{
    [Fact]
    public async Task Read_returns_the_previous_write()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        for (var i = 0; i < 100; i++)
        {
            var result = await fixture.ApplyAsync(HostFixture.Put("key", $"{i}"));
            Assert.Equal(2 + i, result.Revision);
            Assert.Equal($"{i}", await fixture.ReadAsync("key"));
        }
    }

    [Fact]
    public async Task Acknowledged_writes_survive_a_restart()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, 500).Select(i => fixture.ApplyAsync(HostFixture.Put($"key-{i}", $"value-{i}"))));
        var revision = fixture.Replica.View.Revision;
        Assert.Equal(501, revision);
        for (var start = 0; start < 3; start++)
        {
            await fixture.CloseAsync();
            await fixture.OpenAsync();
            Assert.Equal(revision, fixture.Replica.View.Revision);
            Assert.Equal("value-123", await fixture.ReadAsync("key-123"));
            Assert.Equal(500, fixture.Replica.View.KeyCount);
        }
    }

    [Fact]
    public async Task Log_is_compacted_when_the_state_is_durable_without_losing_data()
    {
        await using var fixture = new HostFixture { Options = new PartitionReplicaOptions { FlushEntries = 50, CatchUpEntries = 10 } };
        await fixture.OpenAsync();
        for (var i = 0; i < 400; i++)
        {
            await fixture.ApplyAsync(HostFixture.Put($"key-{i % 7}", $"{i}"));
        }

        await fixture.CloseAsync();
        await fixture.OpenAsync();
        Assert.Equal(401, fixture.Replica.View.Revision);
        Assert.Equal("399", await fixture.ReadAsync($"key-{399 % 7}"));
        Assert.Equal("393", await fixture.ReadAsync($"key-{393 % 7}"));
    }

    [Fact]
    public async Task Read_of_a_damaged_file_stops_the_host()
    {
        await using var fixture = new HostFixture { Options = new PartitionReplicaOptions { CachedValueBytes = 0 } };
        await fixture.OpenAsync();
        for (var i = 0; i < 100; i++)
        {
            await fixture.ApplyAsync(HostFixture.Put($"key-{i}", new string((char)('a' + (i % 26)), 1_000)));
        }

        await fixture.CloseAsync();
        await fixture.OpenAsync();
        Damage(Directory.GetFiles(fixture.Folder, "*.sst", SearchOption.AllDirectories).MaxBy(path => new FileInfo(path).Length)!);

        await Assert.ThrowsAnyAsync<IOException>(async () =>
        {
            for (var i = 0; i < 100; i++)
            {
                await fixture.ReadAsync($"key-{i}");
            }
        });

        var failure = await fixture.Host.Failed.WaitAsync(TestContext.Current.CancellationToken);
        Assert.Contains(".sst", failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Second_host_on_the_directory_is_refused()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        await Assert.ThrowsAnyAsync<IOException>(fixture.OpenAsync);
    }

    [Fact]
    public async Task Pending_and_later_calls_end_when_the_host_stops()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var replica = fixture.Replica;
        Task<ProposalOutcome>[] waiting = [.. Enumerable.Range(0, 50).Select(i => replica.ProposeAsync(HostFixture.Put($"{i}", "value")))];
        await fixture.CloseAsync();
        Assert.All(await Task.WhenAll(waiting), outcome => Assert.True(outcome.End is ProposalEnd.Applied or ProposalEnd.Stopped));
        Assert.Equal(ProposalEnd.Stopped, (await replica.ProposeAsync(HostFixture.Put("late", "value"))).End);
        Assert.Equal(ReadEnd.Stopped, (await replica.ReadAsync()).End);
        await Assert.ThrowsAsync<ReplicaStoppedException>(() => replica.QueryAsync(state => state.AppliedIndex));
    }

    [Fact]
    public async Task Errors_of_the_state_machine_are_returned_as_results()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();
        var outcome = await fixture.Replica.ProposeAsync(HostFixture.Put("key", "value", lease: 7));
        Assert.Equal(ProposalEnd.Applied, outcome.End);
        Assert.Equal(ApplyError.LeaseNotFound, outcome.Result.Error);
        Assert.Equal(1, outcome.Result.Revision);
    }

    [Fact]
    public async Task Compaction_ends_with_nothing_left_to_remove()
    {
        await using var fixture = new HostFixture { Options = new PartitionReplicaOptions { CompactionSliceChanges = 16 } };
        await fixture.OpenAsync();
        for (var i = 0; i < 300; i++)
        {
            await fixture.ApplyAsync(HostFixture.Put("key", $"{i}"));
        }

        await fixture.ApplyAsync(new CompactCommand(300));
        await fixture.Replica.CompactionFinishedAsync();
        Assert.False(await fixture.Replica.QueryAsync(state => state.HasCompactionWork));
        Assert.Equal(300, fixture.Replica.View.CompactRevision);
        Assert.Equal("299", await fixture.ReadAsync("key"));
    }

    [Fact]
    public async Task Host_reports_a_failed_replica_and_ends_pending_calls()
    {
        await using var fixture = new HostFixture();
        await fixture.OpenAsync();

        var query = fixture.Replica.QueryAsync<int>(static _ => throw new NotSupportedException());
        var outcome = await fixture.Replica.ProposeAsync(HostFixture.Put("key", "value"));
        Assert.Equal(ProposalEnd.Stopped, outcome.End);
        await Assert.ThrowsAsync<NotSupportedException>(() => query);
        Assert.IsType<NotSupportedException>(await fixture.Host.Failed);
    }

    /// <summary>Changes the first bytes of an open file, like a damaged disk.</summary>
    private static void Damage(string path)
    {
        using var file = new FileStream(path, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite);
        var bytes = new byte[64];
        file.ReadExactly(bytes);
        file.Position = 0;
        file.Write([.. bytes.Select(octet => (byte)~octet)]);
    }
}
