using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy.Tests.Problems;

public sealed class ResponseWaitsTests
{
    private static readonly TimeSpan Poll = TimeSpan.FromSeconds(30);

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_cancelled_request_has_hung_unless_the_service_recently_succeeded_after_as_long_a_wait()
    {
        var waits = new ResponseWaits(_time);
        var success = new DefaultHttpContext();
        InstanceResponse.Set(success, StatusCodes.Status200OK);
        Assert.True(waits.Record(Cancelled(), Poll / 2));

        Assert.False(waits.Record(success, Poll));
        Assert.False(waits.Record(Cancelled(), Poll / 2));
        Assert.True(waits.Record(Cancelled(), Poll * 2));

        _time.Advance(ResponseWaits.Memory);
        Assert.True(waits.Record(Cancelled(), Poll / 2));
    }

    [Theory]
    [InlineData("Accept", "text/event-stream")]
    [InlineData("Content-Type", "application/grpc")]
    public void A_cancelled_subscription_has_not_hung(string header, string value)
    {
        var context = Cancelled();
        context.Request.Headers[header] = value;

        Assert.False(new ResponseWaits(_time).Record(context, Poll));
    }

    [Fact]
    public void A_cancelled_request_is_never_a_success_in_a_rollout()
    {
        Assert.Equal(AttemptResult.ClientError, RolloutCounters.ResultOf(Cancelled(), TimeSpan.FromMilliseconds(100)));
        Assert.Equal(AttemptResult.Failed, RolloutCounters.ResultOf(Cancelled(), TimeSpan.FromSeconds(1)));
    }

    [Fact]
    public void A_refusal_keeps_its_reason_after_the_client_has_left()
    {
        var context = new DefaultHttpContext { RequestAborted = new CancellationToken(canceled: true) };
        ErrorResponse.Set(context, StatusCodes.Status503ServiceUnavailable, ProxyError.LimitReached, "Full.");

        Assert.Equal("Full.", ErrorResponse.FindSet(context)?.Text);
    }

    private static DefaultHttpContext Cancelled()
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IForwarderErrorFeature>(new Failure(ForwarderError.RequestCanceled, null));
        return context;
    }

    private sealed record Failure(ForwarderError Error, Exception? Exception) : IForwarderErrorFeature;
}
