using Coordination.Client.Tests.Servers;

namespace Coordination.Client.Tests.Connections;

public sealed class EndpointPoolTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private EndpointPool? _pool;

    [Fact]
    public void The_first_endpoint_is_used_while_it_is_healthy()
    {
        var pool = Create(EndpointSelection.Sticky);

        Assert.Equal(["a", "a", "a"], Choose(pool, 3));
    }

    [Fact]
    public void Round_robin_uses_every_endpoint_in_turn()
    {
        var pool = Create(EndpointSelection.RoundRobin);

        Assert.Equal(["a", "b", "c", "a"], Choose(pool, 4));
    }

    [Fact]
    public void After_a_failure_the_next_endpoint_is_used_and_stays_in_use()
    {
        var pool = Create(EndpointSelection.Sticky);
        pool.ReportFailure(pool.Choose(), "refused");
        Assert.Equal("b", Name(pool.Choose()));

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal("b", Name(pool.Choose()));
    }

    [Fact]
    public void The_next_endpoint_is_used_even_after_the_backoff()
    {
        var pool = Create(EndpointSelection.Sticky);
        pool.ReportFailure(pool.Choose(), "refused");

        _time.Advance(TimeSpan.FromMinutes(1));

        Assert.Equal("b", Name(pool.Choose()));
    }

    [Fact]
    public void A_failed_endpoint_is_used_again_after_its_backoff()
    {
        var pool = Create(EndpointSelection.RoundRobin);
        pool.ReportFailure(pool.Choose(), "refused");
        Assert.Equal(["b", "c", "b"], Choose(pool, 3));

        _time.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Equal(["c", "a"], Choose(pool, 2));
    }

    [Fact]
    public void The_backoff_doubles_with_every_failure_until_a_response()
    {
        var pool = Create(EndpointSelection.RoundRobin, "a", "b");
        var bad = pool.Choose();
        foreach (var aside in new[] { 100, 200, 400 })
        {
            pool.ReportFailure(bad, "refused");
            _time.Advance(TimeSpan.FromMilliseconds(aside - 1));
            Assert.Equal(["b", "b"], Choose(pool, 2));
            _time.Advance(TimeSpan.FromMilliseconds(1));
            Assert.Contains("a", Choose(pool, 2));
        }

        pool.ReportAnswer(bad);
        pool.ReportFailure(bad, "refused");
        _time.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Contains("a", Choose(pool, 2));
    }

    [Fact]
    public void Failures_of_one_outage_count_once()
    {
        var pool = Create(EndpointSelection.RoundRobin, "a", "b");
        var bad = pool.Choose();
        for (var call = 0; call < 50; call++)
        {
            pool.ReportFailure(bad, "refused");
        }

        _time.Advance(TimeSpan.FromMilliseconds(100));

        Assert.Contains("a", Choose(pool, 2));
    }

    [Theory]
    [InlineData(EndpointSelection.Sticky)]
    [InlineData(EndpointSelection.RoundRobin)]
    public void Attempts_reach_every_endpoint_when_all_have_failed(EndpointSelection selection)
    {
        var pool = Create(selection);
        List<string> tried = [];
        for (var attempt = 0; attempt < 6; attempt++)
        {
            var endpoint = pool.Choose();
            tried.Add(Name(endpoint));
            pool.ReportFailure(endpoint, "refused");
            _time.Advance(TimeSpan.FromMilliseconds(1));
        }

        Assert.Equal(["a", "b", "c", "a", "b", "c"], tried);
    }

    public void Dispose() => _pool?.Dispose();

    private EndpointPool Create(EndpointSelection selection, params string[] names)
    {
        var options = FakeServer.Options((names.Length == 0 ? ["a", "b", "c"] : names).Select(name => $"http://{name}:2379"));
        options.EndpointSelection = selection;
        options.TimeProvider = _time;
        return _pool = new EndpointPool(options, new Client.Telemetry(options));
    }

    private static string[] Choose(EndpointPool pool, int times) => [.. Enumerable.Range(0, times).Select(_ => Name(pool.Choose()))];

    private static string Name(Endpoint endpoint) => endpoint.Address.Host;
}
