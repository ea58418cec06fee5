using System.Globalization;
using System.Text;
using Coordination.Api.Watching;
using Coordination.EmbeddedNodes;
using Coordination.Api.Requests.Space;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Hosting;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc.Index;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Api.Tests.Requests.Space;

/// <summary>Tests how a member protects its memory: it must be able to load what it accepts, and to apply it again.</summary>
public sealed class SpaceGuardTests : IAsyncLifetime
{
    private const int Keys = 10_001;

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("space-guard-");
    private PartitionHost? _host;

    private PartitionHost Host => _host ?? throw new InvalidOperationException("The host is not open.");

    public async ValueTask InitializeAsync()
    {
        var options = new PartitionHostOptions
        {
            DataDirectory = _folder.FullName,
            ClusterId = 11,
            MemberId = 12,
            StateMemoryBytesMax = 1 << 20,
            ChangeMemoryBytesMax = 2 << 20,
            Replica = new PartitionReplicaOptions { ResultBytesMax = 100_000 },
        };
        _host = await PartitionHost.OpenAsync(options, new WatchEventEncoder(), NullLoggerFactory.Instance, TimeProvider.System);
        await _host.Default.Started.WaitAsync(TestContext.Current.CancellationToken);
    }

    public async ValueTask DisposeAsync()
    {
        await Host.DisposeAsync();
        _folder.Delete(recursive: true);
    }

    [Fact]
    public async Task The_alarm_is_raised_without_a_request_to_this_member_and_ends_after_a_compaction()
    {
        Assert.Equal(ApplyError.None, await PutAsync(Keys));
        await Eventually.Holds(() => Host.Default.GetStatus().Alarms.Count > 0);

        Assert.Equal([new Alarm(12, AlarmKind.NoSpace)], Host.Default.GetStatus().Alarms);
        Assert.Equal(ApplyError.NoSpace, await PutAsync(1));
        Assert.True(Host.Ledger.IsMemoryFull);

        await ApplyAsync(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfPrefix("k"u8))));
        await ApplyAsync(new CompactCommand(Host.Default.View.Revision));
        await Host.Default.CompactionFinishedAsync();
        Assert.False(Host.Ledger.IsMemoryFull);
        await ApplyAsync(new AlarmCommand(AlarmAction.Deactivate, 12, AlarmKind.NoSpace));
        Assert.Equal(ApplyError.None, await PutAsync(1));
    }

    [Fact]
    public async Task Keys_that_cannot_be_deleted_together_are_deleted_in_parts()
    {
        Assert.Equal(ApplyError.None, await PutAsync(Keys));
        var quota = new SpaceQuota(null, static () => 0, TimeProvider.System);
        var guard = new SpaceGuard(Host.Default, quota, Host, TimeProvider.System, NullLogger<SpaceGuard>.Instance);
        var all = new DeleteRangeOperation(KeyRange.OfPrefix("k"u8));
        var part = new DeleteRangeOperation(KeyRange.OfPrefix("k00"u8));
        var rest = new DeleteRangeOperation(KeyRange.OfPrefix("k01"u8));

        Assert.Equal(RefusalKind.ResourceExhausted, Assert.Throws<RefusedException>(() => guard.CheckMemory(all)).Refusal.Kind);
        Assert.Throws<RefusedException>(() => guard.CheckMemory(new TxnOperation([], [], [part, rest])));
        guard.CheckMemory(part);
        guard.CheckMemory(new TxnOperation([], [part], [rest]));
    }

    [Fact]
    public async Task A_write_that_would_load_too_many_values_is_refused()
    {
        Assert.Equal(ApplyError.None, await PutAsync(1_000));
        var quota = new SpaceQuota(null, static () => 0, TimeProvider.System);
        var guard = new SpaceGuard(Host.Default, quota, Host, TimeProvider.System, NullLogger<SpaceGuard>.Instance);
        var all = KeyRange.OfPrefix("k"u8);

        Assert.Throws<RefusedException>(() => guard.CheckMemory(new DeleteRangeOperation(all, ReturnPrevious: true)));
        Assert.Throws<RefusedException>(() => guard.CheckMemory(new TxnOperation([], [], [new RangeOperation(all)])));
        guard.CheckMemory(new DeleteRangeOperation(all));
        guard.CheckMemory(new TxnOperation([], [new RangeOperation(all) { Limit = 10 }], [new RangeOperation(all) { CountOnly = true }]));
    }

    private async Task<ApplyError> PutAsync(int count)
    {
        var puts = Enumerable.Range(0, count).Select(static number => new PutOperation(
            Encoding.ASCII.GetBytes(string.Create(CultureInfo.InvariantCulture, $"k{number:000000}")), "v"u8.ToArray()));
        return await ApplyAsync(new TxnCommand(new TxnOperation([], [.. puts], [])));
    }

    private async Task<ApplyError> ApplyAsync(Command command) => (await Host.Default.ProposeAsync(command)).Result.Error;
}
