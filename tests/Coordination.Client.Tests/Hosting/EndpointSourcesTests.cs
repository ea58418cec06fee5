using System.Buffers.Text;
using System.Security.Cryptography.X509Certificates;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

public sealed class EndpointSourcesTests
{
    [Theory]
    [InlineData("Endpoints:0=a:1", "Endpoints=b:1,c:1", "b c")]
    [InlineData("Endpoints=a:1", "Endpoints:0=b:1 Endpoints:1=c:1", "b c")]
    [InlineData("Endpoints:0=a:1 Endpoints:1=b:1", "ENDPOINTS:0=c:1", "c")]
    [InlineData("Endpoints:0=a:1", "Endpoints:10=c:1 Endpoints:2=b:1", "b c")]
    [InlineData("Endpoints:0=a:1", "Endpoints=b:1 Endpoints:0=c:1", "b")]
    [InlineData("Endpoints:0=a:1 Endpoints:1=b:1", "Zone=west", "a b")]
    public async Task The_last_source_with_endpoints_replaces_the_list(string earlier, string later, string expected)
    {
        using var manager = new ConfigurationManager();
        manager.AddCommandLine(Flags(earlier)).AddCommandLine(Flags(later));
        var built = new ConfigurationBuilder().AddCommandLine(Flags(earlier)).AddCommandLine(Flags(later)).Build();
        Action<IServiceCollection>[] ways =
        [
            services => services.AddSingleton<IConfiguration>(built).AddCoordination(),
            services => services.AddCoordination(manager.GetSection("Coordination")),
            services => services.AddCoordination(new ConfigurationBuilder().AddConfiguration(built.GetSection("Coordination")).Build()),
            services => services.AddCoordination(Section(earlier)).Services.AddCoordination(Section(later)),
        ];

        foreach (var way in ways)
        {
            Assert.Equal(expected, await ReadHostsAsync(way));
        }
    }

    [Fact]
    public async Task An_empty_variable_does_not_fall_back_to_the_file()
    {
        var both = new ConfigurationBuilder().AddCommandLine(["Endpoints:0=a:1"]).AddCommandLine(["Endpoints="]).Build();

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => ReadHostsAsync(services => services.AddCoordination(both)));

        Assert.Contains("Endpoints is empty", error.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_setting_with_a_CA_rejects_plain_HTTP(bool isInEndpoint)
    {
        using var authority = new TestCertificateAuthority();
        using var certificate = X509CertificateLoader.LoadCertificateFromFile(authority.CertificateFile);
        var trust = isInEndpoint
            ? $"#ca={Base64Url.EncodeToString(certificate.RawData)}"
            : $" Tls:TrustedAuthorityFile={authority.CertificateFile}";

        var error = await Assert.ThrowsAsync<OptionsValidationException>(
            () => ReadHostsAsync(services => services.AddCoordination(Section($"Endpoints=HTTP://ada:secret@a:1,https://b:1{trust}"))));

        Assert.Contains("'http://a:1' has no TLS", error.Message, StringComparison.Ordinal);
        Assert.Equal("a b", await ReadHostsAsync(services => services.AddCoordination(Section($"Endpoints=https://a:1,b:1{trust}"))));
    }

    private static string[] Flags(string settings) => [.. settings.Split(' ').Select(static setting => $"Coordination:{setting}")];

    private static IConfigurationSection Section(string settings) =>
        new ConfigurationBuilder().AddCommandLine(Flags(settings)).Build().GetSection("Coordination");

    private static async Task<string> ReadHostsAsync(Action<IServiceCollection> add)
    {
        var services = new ServiceCollection();
        add(services);
        await using var provider = services.BuildServiceProvider();
        return string.Join(' ', provider.GetRequiredService<CoordinationClient>().Endpoints.Select(static url => url.Host));
    }
}
