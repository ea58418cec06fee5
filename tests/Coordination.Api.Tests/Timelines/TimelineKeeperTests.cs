using Coordination.Api.Timelines;
using Coordination.Api.Timelines.Keeping;
using Coordination.EmbeddedNodes;
using Coordination.Replication.Observing;
using Coordination.Simulation.Files;
using Coordination.StateMachine.Commands;

namespace Coordination.Api.Tests.Timelines;

public sealed class TimelineKeeperTests : IDisposable
{
    private static readonly TimelineQuestion Leaders = new() { Name = ".cluster", To = long.MaxValue, Before = long.MaxValue, Limit = 9 };

    private readonly SimulatedFileSystem _files = new();
    private readonly CapturedLogs _logs = new();

    public TimelineKeeperTests() => _files.CreateDirectory("/data");

    public void Dispose() => _logs.Dispose();

    [Theory]
    [InlineData("damaged", "is damaged")]
    [InlineData("unreadable", "a step for the timelines failed")]
    [InlineData("unwritable", "cannot save the timelines")]
    [InlineData("nearly full", "the disk is nearly full")]
    public async Task A_fault_of_the_file_is_logged_and_recording_continues(string fault, string warning)
    {
        if (fault is "damaged" or "unreadable")
        {
            _files.WriteAllBytes($"/data/{TimelineFile.Name}", "no timeline"u8);
        }

        if (fault is "unreadable" or "unwritable")
        {
            _files.Faults.FailNth(fault == "unreadable" ? FileOperation.Read : FileOperation.Write, 1);
        }

        await using (var keeper = Start(new FakeHost { UsableDiskBytes = fault == "nearly full" ? Samples.Small.Bytes : long.MaxValue }))
        {
            keeper.CreateFeed(0).OnLeaderFound(2, 1, LeaderEnd.Unknown, null);
            Assert.Equal("m1", (await keeper.AnswerAsync(Leaders))!.Records.Single().Record.Holder.Name);
        }

        await Eventually.Holds(() => _logs.Warnings.Any(line => line.Contains(warning, StringComparison.Ordinal)));
    }

    [Fact]
    public async Task A_blocked_or_failing_thread_never_blocks_a_replica()
    {
        await using var keeper = Start(new FakeHost());
        using var disk = new ManualResetEventSlim();
        var feed = keeper.CreateFeed(0);
        var blocked = keeper.RunAsync<object>(_ => disk.Wait(TimeSpan.FromMinutes(1)) ? throw new InsufficientMemoryException() : "late");

        for (var lease = 0; lease < 100_000; lease++)
        {
            feed.OnApplied(new LeaseRevokeCommand(lease), 10, 1, []);
        }

        Assert.False(blocked.IsCompleted);
        disk.Set();
        Assert.Null(await blocked);
        Assert.NotNull(await keeper.AnswerAsync(Leaders));
    }

    private TimelineKeeper Start(FakeHost host)
    {
        var keeper = new TimelineKeeper(Samples.Small, TimeProvider.System, _logs);
        keeper.Start(host, _files, "/data", cluster: 1);
        return keeper;
    }
}
