namespace Coordination.Server.Tests.Configuration;

public sealed class PeerSeedsTests
{
    [Theory]
    [InlineData("https://127.0.0.2:2380")]
    [InlineData("127.0.0.2:")]
    [InlineData("127.0.0.2:99999")]
    public void A_seed_is_a_host_with_an_optional_port(string seed) => Assert.Contains(
        "needs HOST or HOST:PORT", Configurations.Refuse("--init", "--address=127.0.0.1", $"--peer-seeds={seed}"),
        StringComparison.Ordinal);
}
