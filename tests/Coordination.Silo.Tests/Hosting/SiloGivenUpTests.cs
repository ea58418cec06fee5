using System.Net;
using Coordination.Silo.Connections;
using Coordination.Silo.Hosting;
using Coordination.Silo.Tests.Support;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Silo.Tests.Hosting;

/// <summary>
/// Tests silos that do not become active. Everything they started must end, otherwise it would run until the process ends.
/// </summary>
[Collection(SiloCollection.Name)]
public sealed class SiloGivenUpTests
{
    private readonly StageProbe _probe = new();
    private readonly UnstartableTable _table = new();

    public SiloGivenUpTests() => _table.SiloRuns = () => _probe.Begun > _probe.Ended;

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Stopping_a_node_ends_a_starting_silo()
    {
        await using var host = Start(EmbeddedSilos.Patience);
        await Eventually.Holds(() => _table.Refusals > 0);

        await host.StopAsync();

        Assert.Equal((0, 1, 1, 1), (host.StartedCount, _probe.Begun, _probe.Ended, _probe.Disposed));
    }

    [Theory]
    [InlineData(false, false)]
    [InlineData(true, false)]
    [InlineData(false, true)]
    public async Task Silo_that_cannot_start_has_ended_before_the_next_one_starts(bool tableFails, bool loggerFails)
    {
        _table.Fails = tableFails;
        await using var host = Start(TimeSpan.FromMilliseconds(500), loggerFails ? new FailingLogs() : NullLoggerFactory.Instance);

        await Eventually.Holds(() => _probe.Begun >= 3);
        await host.StopAsync();

        Assert.Equal((0, 0), (host.StartedCount, _probe.Overlaps));
        Assert.Equal(_probe.Begun, _probe.Ended);

        // A further silo can have been created, and disposed before it began.
        Assert.InRange(_probe.Disposed, _probe.Begun, int.MaxValue);
    }

    [Fact]
    public async Task Stopping_a_node_does_not_wait_for_a_silo_that_blocks_its_thread()
    {
        using var barrier = new Barrier(2);
        await using var host = Start(EmbeddedSilos.Patience, change: options => options with
        {
            StopTimeout = TimeSpan.FromMilliseconds(10),
            KillTimeout = TimeSpan.FromMilliseconds(10),
            Extend = _ => barrier.SignalAndWait(EmbeddedSilos.Patience, Token),
        });
        await Eventually.Holds(() => barrier.ParticipantsRemaining == 1);

        await host.StopAsync();

        Assert.True(barrier.SignalAndWait(TimeSpan.Zero, Token), "The stop has waited for the silo.");
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => host.WaitUntilActiveAsync(Token));
    }

    private SiloHost Start(TimeSpan startTimeout, ILoggerFactory? loggers = null, Func<SiloHostOptions, SiloHostOptions>? change = null)
    {
        var options = new SiloHostOptions
        {
            ClusterId = EmbeddedSilo.ClusterId,
            MemberId = 1,
            AdvertisedEndPoint = new IPEndPoint(IPAddress.Loopback, 9),
            Connections = new SiloConnections(),
            StartTimeout = startTimeout,
            KillTimeout = EmbeddedSilos.Patience,
            RebuildDelayMax = TimeSpan.FromMilliseconds(200),
            Extend = _probe.AddTo,
        };
        options = change?.Invoke(options) ?? options;
        return SiloHost.Start(
            new SiloDependencies(options, _table, new FakeHosting(1), loggers ?? NullLoggerFactory.Instance, TimeProvider.System));
    }
}
