using Coordination.Formats;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Problems;

public sealed class ServiceFailuresTests
{
    private readonly ServiceFailures _failures = new();

    [Theory]
    [InlineData(100, 0, true)]
    [InlineData(6, 94, true)]
    [InlineData(5, 95, false)]
    [InlineData(1, 0, false)]
    public void A_service_fails_above_the_share_of_the_alert(int errors, int successes, bool isFailing)
    {
        Assert.Empty(Read(errors, successes));
        Assert.Equal(isFailing, Read(errors, successes).Count > 0);
    }

    [Fact]
    public void A_busy_service_is_quiet_when_its_errors_have_left_the_window()
    {
        Read(errors: 100, successes: 0);
        for (var reading = 1; reading < ServiceFailures.ReadingsMin; reading++)
        {
            Assert.Single(Read(errors: 0, successes: 100));
        }

        Assert.Empty(Read(errors: 0, successes: 100));
    }

    [Fact]
    public void A_rarely_used_service_fails_and_is_forgotten_without_requests()
    {
        var failing = Enumerable.Range(0, 200).Select(reading => Read(errors: reading is 0 or 20 or 40 ? 1 : 0, 0).Count > 0).ToList();

        Assert.Equal((40, ServiceFailures.ReadingsMax - 1), (failing.IndexOf(true), failing.LastIndexOf(true)));
    }

    [Fact]
    public void A_removed_service_is_forgotten()
    {
        Read(errors: 100, successes: 0);

        Assert.Empty(_failures.Read(static _ => false));
        Assert.Empty(Read(errors: 0, successes: 0));
    }

    [Fact]
    public void Successes_allocate_nothing()
    {
        var context = new DefaultHttpContext();
        _failures.Count("shop", context);
        var before = GC.GetAllocatedBytesForCurrentThread();

        _failures.Count("mail", context);

        Assert.Equal(before, GC.GetAllocatedBytesForCurrentThread());
    }

    private IReadOnlyList<FailingService> Read(int errors, int successes)
    {
        foreach (var status in Enumerable.Repeat(500, errors).Concat(Enumerable.Repeat(404, successes)))
        {
            _failures.Count("shop", new DefaultHttpContext { Response = { StatusCode = status } });
        }

        return _failures.Read(static _ => true);
    }
}
