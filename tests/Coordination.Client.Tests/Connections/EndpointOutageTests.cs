namespace Coordination.Client.Tests.Connections;

public sealed class EndpointOutageTests
{
    private readonly EndpointOutage _outage = new();

    [Fact]
    public void An_outage_is_logged_when_it_begins_and_when_it_ends()
    {
        Assert.Null(_outage.End(At(0)));

        Assert.True(_outage.Fail(At(10)));
        Assert.False(_outage.Fail(At(11)));
        Assert.False(_outage.Fail(At(60)));

        Assert.Equal(At(60), _outage.End(At(70)));
        Assert.Null(_outage.End(At(71)));
    }

    [Fact]
    public void An_endpoint_that_fails_and_recovers_repeatedly_is_logged_once_a_minute()
    {
        var lines = 0;
        for (var second = 0; second < 180; second += 2)
        {
            lines += _outage.Fail(At(second)) ? 1 : 0;
            lines += _outage.End(At(second + 1)) is null ? 0 : 1;
        }

        Assert.Equal(6, lines);
    }

    [Fact]
    public void A_long_outage_soon_after_a_previous_one_is_logged()
    {
        _outage.Fail(At(0));
        _outage.End(At(1));

        Assert.False(_outage.Fail(At(2)));
        Assert.False(_outage.Fail(At(11)));
        Assert.True(_outage.Fail(At(12)));
        Assert.Equal(At(28), _outage.End(At(30)));
    }

    [Fact]
    public void Another_cluster_is_logged_once_during_an_outage()
    {
        using var endpoint = new Endpoint(new Uri("http://127.0.0.1:1"), new CoordinationClientOptions());
        var pooled = new PooledEndpoint(endpoint);
        bool[] areOtherCluster = [false, false, true, true];

        Assert.Equal([true, false, true, false], areOtherCluster.Select(isOther => pooled.Fail(At(0), At(1), isOther)).ToList());
    }

    private static TimeSpan At(int second) => TimeSpan.FromSeconds(second);
}
