using System.Net;
using Coordination.Api.Admission;
using Coordination.EmbeddedNodes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Server.Tests.Tls;

[Trait("Tier", "System")]
public sealed class HandshakeTurnTests
{
    [Fact]
    public async Task An_overloaded_member_delays_handshakes_and_skips_those_whose_client_has_left()
    {
        var (time, round) = (new FakeTimeProvider(), new TaskCompletionSource());
        var gate = new OverloadGate(quotaMin: 4, () => !round.Task.IsCompleted, () => round.Task, time, NullLogger.Instance);
        await using var port = await SecuredPort.StartAsync(time: time, services: services => services.AddSingleton(gate));
        Assert.True(gate.TryEnter());
        time.Advance(TimeSpan.FromSeconds(1));
        using var client = port.CreateClient(HttpVersion.Version20);
        var waiting = client.GetStringAsync("/version", TestContext.Current.CancellationToken);

        // The port would log this malformed hello if it began the handshake.
        await using (var leaving = await RawConnection.ConnectAsync(port.Host.EndPoint))
        {
            await leaving.SendAsync([0x16, 0x03, 0x01, 0x00, 0x05, 0x01, 0xFF, 0xFF, 0xFF, 0xFF]);
            await port.Host.WaitForSilentConnectionsAsync(2);
        }

        await port.Host.WaitForSilentConnectionsAsync(1);
        Assert.False(waiting.IsCompleted);
        round.SetResult();

        Assert.Equal("HTTP/2 https", await waiting);
        Assert.Empty(port.Logs.Warnings);
    }
}
