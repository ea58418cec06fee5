using Coordination.Proxy.Tests.Routing;
using Coordination.Proxy.Tests.Tls;

namespace Coordination.Proxy.Tests.Acme;

public sealed class CertificateSettingsTests
{
    private const string Authority = "\"authority\": \"https://ca.test/dir\"";

    [Theory]
    [InlineData("\"hosts\": []", "'authority' must be the https URL")]
    [InlineData("\"authority\": \"http://ca.test/dir\", \"hosts\": []", "'authority' must be the https URL")]
    [InlineData(Authority, "'hosts' is missing")]
    [InlineData(Authority + ", \"host\": []", "host")]
    [InlineData(Authority + ", \"hosts\": [], \"challenges\": [\"dns-01\"]", "'challenges' must list")]
    [InlineData(Authority + ", \"hosts\": [], \"email\": \"a@b.test, c@d.test\"", "not a single address")]
    [InlineData(Authority + ", \"hosts\": [], \"externalAccount\": { \"id\": \"a\" }", "needs 'id' and 'key'")]
    public void Invalid_settings_are_rejected_with_the_cause(string members, string reason)
    {
        var document = Read(members);

        Assert.Null(document.Certificates);
        Assert.Contains(reason, Assert.Single(document.Refusals).Reason, StringComparison.Ordinal);
    }

    [Fact]
    public void A_wildcard_route_without_a_certificate_is_reported()
    {
        var plan = Sample.Plan(
            $$"""{ "certificates": { {{Authority}}, "hosts": "*.a.test" } }""", Sample.Instance("a", "1", ("proxy.host", "*.a.test")));

        Assert.Equal(("the certificate for *.a.test", 1), (Assert.Single(plan.Refusals).Subject, plan.Routes.Count));
    }

    [Fact]
    public void An_expired_certificate_does_not_hide_a_valid_one()
    {
        using var old = new TestAuthority { Lifetime = TimeSpan.FromMinutes(-1) };
        using var current = new TestAuthority();
        var (expired, valid) = (old.Issue("expired", "shop.a.test"), current.Issue("valid", "*.a.test"));

        var tls = new ServerTls([(expired.CertificateFile!, expired.KeyFile), (valid.CertificateFile!, valid.KeyFile)], null);

        Assert.Equal("CN=valid", tls.Choose("shop.a.test").Leaf.Subject);
    }

    [Fact]
    public void Hosts_are_normalized_and_invalid_ones_are_rejected_alone()
    {
        var document = Read(
            $"""{Authority}, "hosts": [" Shop.Test. ", "shop.test", "*.Bücher.test", "a.test:443", "10.0.0.1", "a b", "a_b.test", "*"]""");

        Assert.Equal(["shop.test", "*.xn--bcher-kva.test"], document.Certificates!.Hosts);
        Assert.Equal(5, document.Refusals.Count);
    }

    [Fact]
    public void The_documents_of_the_manual_are_valid()
    {
        string[] samples =
        [
            .. RepositoryFile.Read("docs/operations/certificates.md").Split("```")
                .Where(block => block.StartsWith("json\n{\n", StringComparison.Ordinal)),
        ];

        Assert.NotEmpty(samples);
        Assert.All(samples, sample => Assert.Empty(ProxyDocument.Read(new StoredDocument(1, sample["json".Length..])).Refusals));
    }

    [Theory]
    [InlineData("", "--listen=https://127.0.0.1:1", "contains no key")]
    [InlineData("# old\npassword", "--listen=https://127.0.0.1:1", "Line 2 of")]
    [InlineData(null, "--admin=https://127.0.0.1:1", "set --tls-cert and --tls-key.")]
    [InlineData(null, "--configuration=", "needs --configuration")]
    public void The_proxy_does_not_start_with_unusable_flags(string? keys, string flag, string error)
    {
        var file = Path.GetTempFileName();
        File.WriteAllText(file, keys ?? AcmeSite.NewKey());

        var result = CommandLine.Read(
            ["--coordinators=http://127.0.0.1:1", $"--secret-key-file={file}", flag], new Dictionary<string, string>(), File.ReadAllText);

        File.Delete(file);
        Assert.Contains(error, Assert.IsType<CommandLineResult<ProxySettings>.Refuse>(result).Message, StringComparison.Ordinal);
    }

    private static ProxyDocument Read(string members) =>
        ProxyDocument.Read(new StoredDocument(1, $$"""{ "certificates": { {{members}} } }"""));
}
