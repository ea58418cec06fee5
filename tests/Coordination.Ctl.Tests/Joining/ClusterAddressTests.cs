namespace Coordination.Ctl.Tests.Joining;

/// <summary>The forms of <c>--cluster-address</c> and <c>ca address</c>.</summary>
public sealed class ClusterAddressTests
{
    [Theory]
    [InlineData("Store.test.", "https://store.test:2379")]
    [InlineData("store.test:443", "https://store.test:443")]
    [InlineData("bücher.test", "https://xn--bcher-kva.test:2379")]
    [InlineData("[fd00::9]:1", "https://[fd00::9]:1")]
    public void An_address_becomes_a_URL(string address, string url) => Assert.Equal(url, ClusterAddress.FindUrl(address));

    [Fact]
    public void Other_texts_are_refused() => Assert.All(
        ["", ".", "https://a.test", "*.test", "a.test,b.test", "a b", "u@a.test", "a.test:0", "a.test:70000", "0.0.0.0", "a..b", "a-.b"],
        static address => Assert.Null(ClusterAddress.FindUrl(address)));
}
