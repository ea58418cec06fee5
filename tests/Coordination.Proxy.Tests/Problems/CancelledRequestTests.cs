using Coordination.Formats;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy.Tests.Problems;

public sealed class CancelledRequestTests
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();
    private readonly ServiceTraffic _service = new();

    [Fact]
    public void A_cancelled_request_has_hung_unless_the_service_recently_succeeded_after_as_long_a_wait()
    {
        var success = new DefaultHttpContext();
        InstanceResponse.Set(success, StatusCodes.Status200OK);
        Assert.True(HasHung(Cancelled(), Poll / 2));

        Assert.False(HasHung(success, Poll));
        Assert.False(HasHung(Cancelled(), Poll / 2));
        Assert.True(HasHung(Cancelled(), Poll * 2));

        _time.Advance(ServiceTraffic.SlowMemory);
        Assert.True(HasHung(Cancelled(), Poll / 2));
    }

    [Theory]
    [InlineData("Accept", "text/event-stream")]
    [InlineData("Content-Type", "application/grpc")]
    public void A_cancelled_subscription_has_not_hung(string header, string value)
    {
        var context = Cancelled();
        context.Request.Headers[header] = value;

        Assert.False(HasHung(context, Poll));
    }

    [Fact]
    public void A_cancelled_request_is_never_a_success_in_a_rollout()
    {
        var counter = new RunningStep(Rollout.Start("1", "2", RolloutSettings.Default, _time.GetUtcNow()), _time);

        counter.Count("1", AttemptOutcome.Of(Cancelled()), TimeSpan.FromMilliseconds(100));
        counter.Count("2", AttemptOutcome.Of(Cancelled()), TimeSpan.FromSeconds(1));

        Assert.True(counter.Read() is { Old: { ClientErrors: 1, Errors: 0 }, New: { ClientErrors: 0, Errors: 1 } });
    }

    [Fact]
    public void A_refusal_keeps_its_reason_after_the_client_has_left()
    {
        var context = new DefaultHttpContext { RequestAborted = new CancellationToken(canceled: true) };
        ErrorResponse.Set(context, StatusCodes.Status503ServiceUnavailable, ProxyError.LimitReached, "Full.");

        Assert.Equal("Full.", ErrorResponse.FindSet(context)?.Text);
    }

    private bool HasHung(HttpContext context, TimeSpan waited) => CallOutcome.Hung
        == _service.Judge(AttemptOutcome.Of(context), AttemptOutcome.IsSubscription(context.Request), waited, _time.GetMonotonic());

    private static DefaultHttpContext Cancelled()
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IForwarderErrorFeature>(new Failure(ForwarderError.RequestCanceled, null));
        return context;
    }

    private sealed record Failure(ForwarderError Error, Exception? Exception) : IForwarderErrorFeature;
}
