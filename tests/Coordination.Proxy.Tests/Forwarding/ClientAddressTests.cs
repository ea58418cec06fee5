using System.Net;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Forwarding;

public sealed class ClientAddressTests
{
    [Theory]
    [InlineData("10.0.0.1", "1.2.3.4", "1.2.3.4")]
    [InlineData("::ffff:10.0.0.1", "1.2.3.4:5678", "1.2.3.4")]
    [InlineData("10.0.0.1", "9.9.9.9, [2001:db8::1]:443, 10.0.0.2", "2001:db8::1")]
    [InlineData("10.0.0.1", "1.2.3.4, unknown, 10.0.0.2", "10.0.0.2")]
    [InlineData("10.0.0.1", "\"10.0.0.9, 1.2.3.4", "1.2.3.4")]
    [InlineData("10.0.0.1", "", "10.0.0.1")]
    [InlineData("5.6.7.8", "1.2.3.4", "5.6.7.8")]
    public void Client_is_the_first_stranger_before_the_trusted_proxies(string peer, string forwardedFor, string expected)
    {
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(peer) } };
        context.Request.Headers[ForwardedTransform.For] = forwardedFor;

        ClientAddress.Record(context, [IPNetwork.Parse("10.0.0.0/8")]);

        Assert.Equal(expected, HashKey.Find("address")!.Value.Of(context));
        Assert.Equal(forwardedFor.Contains("unknown", StringComparison.Ordinal), ClientAddress.FindKnown(context) is null);
    }
}
