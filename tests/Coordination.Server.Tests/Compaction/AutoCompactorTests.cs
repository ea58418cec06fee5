using Coordination.Server.Compaction;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Compaction;

public sealed class AutoCompactorTests
{
    private static readonly AutoCompactionOptions Off = new(Period: null, Revisions: null);

    private readonly FakeTimeProvider _time = new();
    private readonly FakeStore _store = new();

    [Fact]
    public void Without_retention_there_is_no_compactor() => Assert.Null(AutoCompactor.Create(Off, _store, _time, NullLogger.Instance));

    [Fact]
    public async Task Revisions_beyond_the_retention_are_compacted_every_five_minutes()
    {
        _store.Revision = 50;
        var compactor = await StartAsync(Off with { Revisions = 10 });
        Assert.Equal(TimeSpan.FromMinutes(5), AutoCompactor.FindInterval(Off with { Revisions = 10 }, _time));
        Assert.Empty(_store.Compacted);

        await compactor.RunAsync();
        _store.Revision = 70;
        await compactor.RunAsync();

        Assert.Equal([40, 60], _store.Compacted);
    }

    [Fact]
    public async Task A_period_is_kept_from_the_start_of_the_node_on()
    {
        var options = Off with { Period = TimeSpan.FromSeconds(10) };
        var compactor = await StartAsync(options);
        _store.Revision = 30;
        for (var second = 0; second < 10; second++)
        {
            _time.Advance(AutoCompactor.FindInterval(options, _time)!.Value);
            await compactor.RunAsync();
        }

        Assert.Equal([1], _store.Compacted);
    }

    [Fact]
    public async Task Compaction_is_tried_again_after_an_exception()
    {
        var compactor = await StartAsync(Off with { Revisions = 10 });
        _store.Revision = 50;
        _store.Failure = new InvalidOperationException();
        await compactor.RunAsync();

        _store.Failure = null;
        await compactor.RunAsync();

        Assert.Equal([40, 40], _store.Compacted);
    }

    private async Task<AutoCompactor> StartAsync(AutoCompactionOptions options)
    {
        var compactor = Assert.IsType<AutoCompactor>(AutoCompactor.Create(options, _store, _time, NullLogger.Instance));
        await compactor.RunAsync();
        return compactor;
    }
}
