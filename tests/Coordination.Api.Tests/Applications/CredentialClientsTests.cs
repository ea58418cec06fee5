using System.Net;
using Coordination.Api.Applications;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Applications;

public sealed class CredentialClientsTests
{
    [Fact]
    public void Many_addresses_displace_neither_an_open_stream_nor_the_last_use_of_a_credential()
    {
        var time = new FakeTimeProvider();
        var clients = new CredentialClients(time, addressesMax: 10);
        clients.OnRequest("shop", IPAddress.Loopback);
        using (clients.OpenStream("shop.2", IPAddress.Loopback.MapToIPv6()))
        {
            for (var i = 1; i <= 100; i++)
            {
                time.Advance(TimeSpan.FromSeconds(1));
                clients.OnRequest("shop.3", new IPAddress(i));
            }

            Assert.Equal(("127.0.0.1", 1, 100_000), Describe("shop.2"));
        }

        Assert.Equal(("", 0, 100_000), Describe("shop"));
        Assert.Equal(("127.0.0.1", 0, 0), Describe("shop.2"));
        Assert.InRange(clients.List("shop.3").Count, 2, 10);

        (string, long, long) Describe(string user) =>
            clients.List(user).Select(static one => (one.Address, one.Streams, one.IdleMilliseconds)).Single();
    }
}
