namespace Coordination.Proxy.Tests.Joining;

/// <summary>The identity file. OpenSSL created the key in the golden file and its hash. The key belongs to no cluster.</summary>
public sealed class JoinedIdentityTests
{
    private static readonly string Golden = RepositoryFile.Read("tests/Coordination.Proxy.Tests/Joining/identity.txt");

    [Fact]
    public void An_identity_is_read_and_written_as_in_the_golden_file()
    {
        var identity = JoinedIdentity.Parse(Golden.ReplaceLineEndings("\r\n"))!;

        Assert.Equal(("0a0b0c0d", 2), (identity.TokenId, identity.Urls.Count));
        Assert.Equal("proxy.edge-1.f88e3ffac398a14c96802792a07feae5", identity.User);
        Assert.Equal(Golden, identity.Format());
    }

    [Fact]
    public void A_truncated_identity_is_refused() =>
        Assert.All(Enumerable.Range(0, Golden.Length / 20), static step => Assert.Null(JoinedIdentity.Parse(Golden[..(step * 20)])));

    [Theory]
    [InlineData("", "-")]
    [InlineData("Edge_1.example,CN=root", "Edge-1-example-CN-root")]
    public void Any_host_name_gives_a_valid_user(string host, string label)
    {
        var identity = new JoinedIdentity("", "", "", Certificates.ProxyCertificate.Create(host));

        Assert.StartsWith($"proxy.{label}.", identity.User, StringComparison.Ordinal);
    }
}
