using System.IO.Pipelines;
using System.Net;
using Coordination.Proxy.Tests.Routing;
using Yarp.ReverseProxy.Model;

namespace Coordination.Proxy.Tests.Health;

/// <summary>Which checks a proxy runs for the metadata of an instance, and when.</summary>
public sealed class DeclaredCheckTests : IDisposable
{
    private readonly FakeTimeProvider _time = new();
    private readonly FakeInstance _instance = new();
    private readonly HttpMessageInvoker _client;
    private DestinationState _destination = null!;
    private InstanceProber? _prober;

    public DeclaredCheckTests() => _client = new HttpMessageInvoker(_instance);

    private DestinationHealth Health => _destination.Health.Active;

    [Theory]
    [InlineData("check=http:/a", 0, null)]
    [InlineData("check=http:/a check.by=all", 18, "http://127.0.0.1/a")]
    [InlineData("check=http:/a check.by=proxies check.interval=1m30s check.port=81", 2, "http://127.0.0.1:81/a")]
    [InlineData("proxy.health.path=/b/?ready=1", 36, "http://127.0.0.1/b/?ready=1")]
    [InlineData("proxy.health.path=/b", 36, "http://127.0.0.1/b")]
    [InlineData("proxy.health.path=/b proxy.health.interval=1m30s proxy.scheme=https", 2, "https://127.0.0.1:80/b")]
    [InlineData("check=http:/a check.by=all proxy.health.path=/b", 36, "http://127.0.0.1/b")]
    [InlineData("check=http:/a check.by=all proxy.health.tcp=false", 0, null)]
    [InlineData("check=http:/a check.by=all check.interval=24:00:00", 0, null)]
    public void Probes_in_three_minutes(string metadata, int count, string? url)
    {
        Declare(metadata);

        Run(seconds: 180);

        Assert.Equal(Enumerable.Repeat(url, count), _instance.Requests);
    }

    [Theory]
    [InlineData("check=http:/a check.by=all")]
    [InlineData("proxy.health.path=/a")]
    public void A_warning_keeps_the_instance_in_use(string metadata)
    {
        Declare(metadata);
        _instance.Status = HttpStatusCode.TooManyRequests;

        Run(seconds: 60);

        Assert.Equal(DestinationHealth.Healthy, Health);
    }

    [Fact]
    public void The_declared_numbers_of_failures_and_successes_apply()
    {
        Declare("check=http:/a check.by=all check.interval=1s check.failures=4 check.successes=3");
        Run(seconds: 1);

        _instance.Status = HttpStatusCode.ServiceUnavailable;
        Assert.Equal((DestinationHealth.Healthy, DestinationHealth.Unhealthy), (Run(seconds: 3), Run(seconds: 1)));
        Assert.Equal("HTTP 503.", _prober!.FindFault(_destination));

        _instance.Status = HttpStatusCode.OK;
        Assert.Equal((DestinationHealth.Unhealthy, DestinationHealth.Healthy), (Run(seconds: 2), Run(seconds: 1)));
    }

    [Fact]
    public void Each_check_has_its_own_interval_and_all_must_pass()
    {
        Declare("check=http:/a check.by=all check.status=5xx check.2=http:/b check.2.by=all check.2.interval=30s check.3=http:/c");

        Assert.Equal(DestinationHealth.Unhealthy, Run(seconds: 60));
        Assert.Equal([("http://127.0.0.1/a", 6), ("http://127.0.0.1/b", 2)], _instance.Requests.CountBy(url => url!).Select(Pair));

        // Now the first check passes, and the second one fails three times.
        _instance.Status = HttpStatusCode.InternalServerError;
        Assert.Equal((DestinationHealth.Healthy, DestinationHealth.Unhealthy), (Run(seconds: 60), Run(seconds: 1)));

        static (string, int) Pair(KeyValuePair<string, int> pair) => (pair.Key, pair.Value);
    }

    [Fact]
    public async Task The_status_counts_although_the_body_does_not_end()
    {
        Declare("check=http:/a check.by=all");
        _instance.Body = new Pipe().Reader.AsStream();

        Run(seconds: 2);

        await Eventually.Holds(() => Health == DestinationHealth.Healthy);
    }

    [Fact]
    public void An_invalid_check_is_reported_and_the_instance_is_used()
    {
        var plan = Declare("check=http:/a check.by=all check.timeout=5");

        Assert.StartsWith("check.timeout must be", Assert.Single(plan.Refusals).Reason, StringComparison.Ordinal);
        Assert.Single(plan.Clusters.Single().Destinations!);
    }

    public void Dispose()
    {
        _prober?.Dispose();
        _client.Dispose();
        _instance.Dispose();
    }

    private ProxyPlan Declare(string metadata)
    {
        (string, string)[] pairs = [.. metadata.Split(' ').Select(pair => pair.Split('=', 2)).Select(pair => (pair[0], pair[1]))];
        var plan = Sample.Plan(Sample.Instance("orders", "1", pairs) with { Address = "127.0.0.1" });
        var config = plan.Clusters.Single();
        _destination = new DestinationState("1", new DestinationModel(config.Destinations!["1"]));
        var cluster = new ClusterState("orders", new ClusterModel(config, _client))
        {
            DestinationsState = new ClusterDestinationsState([_destination], [_destination]),
        };
        _prober = new InstanceProber(new OneCluster(cluster), new HealthUpdates(), new ReceivedReports(), _time);
        return plan;
    }

    private DestinationHealth Run(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _prober!.Tick(TestContext.Current.CancellationToken);
            _time.Advance(TimeSpan.FromSeconds(1));
        }

        return Health;
    }

    /// <summary>Responds immediately, so that a probe has ended when its tick returns.</summary>
    private sealed class FakeInstance : HttpMessageHandler
    {
        public List<string?> Requests { get; } = [];

        public HttpStatusCode Status { get; set; } = HttpStatusCode.OK;

        public Stream Body { get; set; } = Stream.Null;

        protected override Task<HttpResponseMessage> SendAsync(HttpRequestMessage request, CancellationToken cancellationToken)
        {
            Requests.Add(request.RequestUri!.ToString());
            return Task.FromResult(new HttpResponseMessage(Status) { Content = new StreamContent(Body) });
        }
    }
}
