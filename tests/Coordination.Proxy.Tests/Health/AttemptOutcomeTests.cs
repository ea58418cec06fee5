using System.Net.Sockets;
using Microsoft.AspNetCore.Http;
using Yarp.ReverseProxy.Forwarder;

namespace Coordination.Proxy.Tests.Health;

public sealed class AttemptOutcomeTests
{
    [Theory]
    [InlineData(ForwarderError.Request, true)]
    [InlineData(ForwarderError.RequestTimedOut, true)]
    [InlineData(ForwarderError.RequestCanceled, null)]
    [InlineData(ForwarderError.RequestBodyCanceled, null)]
    [InlineData(ForwarderError.RequestBodyClient, null)]
    [InlineData(ForwarderError.RequestBodyDestination, null)]
    [InlineData(ForwarderError.RequestCreation, null)]
    public void An_instance_fails_when_it_does_not_respond(ForwarderError error, bool? isFailed)
    {
        // Without a code, the exception would take the thread's last error, which an earlier test has left.
        var lost = new HttpRequestException("lost", new SocketException((int)SocketError.ConnectionReset));

        Assert.Equal(isFailed, AttemptOutcome.IsFailed(Context(error, lost)));
    }

    [Theory]
    [InlineData(ForwarderError.RequestBodyDestination)]
    [InlineData(ForwarderError.ResponseBodyDestination)]
    [InlineData(ForwarderError.ResponseBodyClient)]
    [InlineData(ForwarderError.UpgradeResponseDestination)]
    [InlineData(ForwarderError.UpgradeActivityTimeout)]
    public void An_instance_that_responded_is_healthy_whatever_happens_later(ForwarderError error)
    {
        var context = Context(error, new IOException("broken"));
        InstanceResponse.Set(context, StatusCodes.Status413PayloadTooLarge);

        Assert.False(AttemptOutcome.IsFailed(context));
    }

    [Theory]
    [InlineData(HttpRequestError.ConnectionError, true)]
    [InlineData(HttpRequestError.ResponseEnded, true)]
    [InlineData(HttpRequestError.ExtendedConnectNotSupported, false)]
    [InlineData(HttpRequestError.ConfigurationLimitExceeded, false)]
    public void Errors_of_the_request_are_not_failures_of_the_instance(HttpRequestError error, bool isOfInstance) =>
        Assert.Equal(isOfInstance, IsOfInstance(new HttpRequestException(error)));

    [Theory]
    [InlineData(SocketError.ConnectionRefused, true)]
    [InlineData(SocketError.TimedOut, true)]
    [InlineData(SocketError.TooManyOpenSockets, false)]
    [InlineData(SocketError.AddressNotAvailable, false)]
    public void Local_connection_errors_are_not_failures_of_the_instance(SocketError error, bool isOfInstance) => Assert.Equal(
        isOfInstance,
        IsOfInstance(
            new HttpRequestException(HttpRequestError.ConnectionError, "no connection", new SocketException((int)error))));

    [Theory]
    [InlineData(0x1, false)]
    [InlineData(0x2, true)]
    [InlineData(0xb, false)]
    public void A_rejected_stream_is_not_a_failure_of_the_instance(long code, bool isOfInstance) => Assert.Equal(
        isOfInstance,
        IsOfInstance(new HttpRequestException(
            HttpRequestError.HttpProtocolError, "reset", new HttpProtocolException(code, "reset", null))));

    [Fact]
    public async Task A_timeout_during_a_slow_upload_is_not_a_failure_of_the_instance()
    {
        var context = Context(ForwarderError.RequestTimedOut, new OperationCanceledException());
        var body = new ObservedBody(new System.IO.Pipelines.Pipe().Reader.AsStream(), length: 10);
        context.Request.Body = body;
        await Assert.ThrowsAnyAsync<OperationCanceledException>(
            async () => await body.ReadExactlyAsync(new byte[1], new CancellationToken(canceled: true)));

        Assert.Null(AttemptOutcome.IsFailed(context));
    }

    private static bool IsOfInstance(Exception failure) => CallOutcomes.OfException(failure).IsOutage();

    private static DefaultHttpContext Context(ForwarderError error, Exception exception)
    {
        var context = new DefaultHttpContext();
        context.Features.Set<IForwarderErrorFeature>(new Failure(error, exception));
        return context;
    }

    private sealed record Failure(ForwarderError Error, Exception? Exception) : IForwarderErrorFeature;
}
