using System.Net;
using Coordination.Server.Listening;

namespace Coordination.Server.Tests.Listening;

public sealed class OrleansClientsTests
{
    [Theory]
    [InlineData(OrleansGateway.Loopback, "127.0.0.1", true)]
    [InlineData(OrleansGateway.Loopback, "::1", true)]
    [InlineData(OrleansGateway.Loopback, "::ffff:127.0.0.2", true)]
    [InlineData(OrleansGateway.Loopback, "10.0.0.1", false)]
    [InlineData(OrleansGateway.All, "10.0.0.1", true)]
    [InlineData(OrleansGateway.Off, "127.0.0.1", false)]
    public void The_flag_decides_who_can_connect(OrleansGateway gateway, string address, bool isAllowed) =>
        Assert.Equal(isAllowed, new OrleansClients(gateway).IsAllowed(new IPEndPoint(IPAddress.Parse(address), 40_000)));

    [Fact]
    public void The_default_is_loopback() => Assert.Equal(OrleansGateway.Loopback, NodeOptions.Default.OrleansGateway);
}
