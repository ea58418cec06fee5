using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Tls;

public sealed class PlainCoordinatorTests
{
    [Theory]
    [InlineData("http://a:1", "https://b:1", false, 1)]
    [InlineData("https://a:1", "http://b:1", true, 1)]
    [InlineData("https://a:1", "http://b:1", false, 0)]
    public void A_CA_forbids_plain_HTTP_for_its_own_cluster(string first, string second, bool hasSecondTls, int errors)
    {
        var tls = new TlsFiles { AuthorityFile = "ca.pem" };
        var west = new RegistryOptions { Name = "west", Coordinators = { new Uri(second) }, Tls = hasSecondTls ? tls : null };
        var options = new CoordinationProxyOptions { Coordinators = { new Uri(first) }, CoordinatorTls = tls, Registries = { west } };

        Assert.Equal(errors, options.FindErrors().Count(static error => error.Contains("has no TLS", StringComparison.Ordinal)));
    }

    [Fact]
    public void Tls_settings_without_a_CA_allow_plain_HTTP() =>
        Assert.Empty(new CoordinationProxyOptions { Coordinators = { new Uri("http://a:1") }, CoordinatorTls = new() }.FindErrors());

    [Fact]
    public async Task An_embedded_proxy_trusts_the_CA_in_the_setting_of_its_host()
    {
        using var authority = new TestCertificateAuthority();
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(authority.CertificateFile);
        var services = new ServiceCollection();
        services.AddCoordination($"https://a:1#ca={EndpointAuthority.Encode(certificate.RawData)}").AddProxy();
        await using var provider = services.BuildServiceProvider();

        var client = StoreClient.OptionsOf(provider.GetRequiredService<IOptions<CoordinationProxyOptions>>().Value, null, null, null);

        Assert.Equal(certificate, Assert.Single(client.Tls!.CertificateChainPolicy!.CustomTrustStore));
    }
}
