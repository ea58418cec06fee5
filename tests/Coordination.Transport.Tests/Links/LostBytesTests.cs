using Coordination.Raft.Identity;
using Coordination.Raft.Messages;
using Coordination.Transport.Forwarding;
using Coordination.Transport.Links;

namespace Coordination.Transport.Tests.Links;

/// <summary>
/// A direct connection loses bytes, and stays open. The connection for calls, whose pings find out whether the peer is alive, is healthy.
/// </summary>
[Trait("Tier", "System")]
public sealed class LostBytesTests : IAsyncLifetime
{
    /// <summary>Then a part of a message is read as the length of the next frame, which is some megabytes.</summary>
    private const long BytesOfHeader = 5;

    private static readonly PartitionId Partition = new(7);
    private static readonly TimeSpan HeartbeatInterval = TimeSpan.FromMilliseconds(50);

    private TestMember _a = null!;
    private TestMember _b = null!;
    private Relay _relay = null!;

    public async ValueTask InitializeAsync()
    {
        _a = await TestMember.StartAsync(1);
        _b = await TestMember.StartAsync(2);
        _relay = new Relay(_b.Url);
        await _a.ConnectAsync(_b.Id, _relay.Url);
    }

    [Theory]
    [InlineData(BytesOfHeader)]
    [InlineData(long.MaxValue)]
    public async Task Messages_arrive_again_on_a_new_connection(long lost)
    {
        _a.Network.Send(_b.Id, Partition, Given.Numbered(1));
        await _b.Receiver.NextAsync();

        _relay.Lose(DirectPurpose.Messages, fromCaller: true, lost);

        using var arrived = new CancellationTokenSource();
        var sending = SendHeartbeatsAsync(arrived.Token);
        await _b.Receiver.NextAsync(static message => message is AppendAccepted { MatchIndex.Value: > 1 });
        await arrived.CancelAsync();
        await sending;
        await _b.Log.NextAsync("has lost bytes");
        Assert.Equal((Partition, _b.Id), await _a.Receiver.NextLossAsync());
    }

    [Theory]
    [InlineData(true, BytesOfHeader)]
    [InlineData(true, long.MaxValue)]
    [InlineData(false, BytesOfHeader)]
    [InlineData(false, long.MaxValue)]
    public async Task Requests_do_not_wait_for_lost_bytes(bool areRequests, long lost)
    {
        var request = new ForwardRequest(Partition, 1, new byte[100]);
        await AwaitAnswerAsync(request);

        _relay.Lose(DirectPurpose.Forwards, areRequests, lost);

        Assert.Equal(ForwardOutcome.Unknown, (await SendAsync(request)).Outcome);
        await AwaitAnswerAsync(request);
    }

    public async ValueTask DisposeAsync()
    {
        await _a.DisposeAsync();
        await _b.DisposeAsync();
        await _relay.DisposeAsync();
    }

    private Task<ForwardResult> SendAsync(ForwardRequest request) =>
        _a.Network.ForwardAsync(_b.Id, request, TestContext.Current.CancellationToken).InTime();

    /// <summary>Repeats a request while there is no connection.</summary>
    private async Task AwaitAnswerAsync(ForwardRequest request)
    {
        var outcome = await Eventually.Returns(
            async () => (await SendAsync(request)).Outcome, static outcome => outcome != ForwardOutcome.NotSent);
        Assert.Equal(ForwardOutcome.Answered, outcome);
    }

    private async Task SendHeartbeatsAsync(CancellationToken arrived)
    {
        using var timer = new PeriodicTimer(HeartbeatInterval);
        for (ulong number = 2; !arrived.IsCancellationRequested; number++)
        {
            _a.Network.Send(_b.Id, Partition, Given.Numbered(number));
            await timer.WaitForNextTickAsync(TestContext.Current.CancellationToken);
        }
    }
}
