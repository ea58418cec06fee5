using Coordination.Client.Tests.Servers;
using Coordination.Client.Tests.Tls;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

public sealed class HostingTests
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Fact]
    public async Task A_host_has_a_client_with_the_settings_of_its_configuration()
    {
        await using var server = await FakeServer.Start();
        server.Users.Token = "none that was given out";
        List<string> said = [];
        server.Users.OnAuthenticate = (request, _) =>
        {
            said.Add($"{request.Name} {request.Password}");
            return Task.CompletedTask;
        };
        server.KeyValues.OnRange = (request, _) =>
        {
            said.Add(request.Key.ToStringUtf8());
            return Task.FromResult(new Etcd.RangeResponse { Header = new Etcd.ResponseHeader() });
        };
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = "http://127.0.0.1:1",
            ["Coordination:Endpoints:1"] = server.Url,
            ["Coordination:Namespace"] = "app/",
            ["Coordination:UserName"] = "alice",
            ["Coordination:Password"] = "secret",
            ["Coordination:ConnectTimeout"] = "00:00:01",
            ["Coordination:PreferLeader"] = "true",
        });
        await host.StartAsync(Cancelled);

        await host.Services.GetRequiredService<CoordinationClient>().KeyValues.GetAsync("k", cancellationToken: Cancelled);
        await host.StopAsync(Cancelled);

        Assert.Equal(["alice secret", "app/k"], said);
        var log = Assert.Single(host.Services.GetServices<ILoggerProvider>().OfType<ListLoggerProvider>()).Lines;
        Assert.Contains(log, line => line.StartsWith("Coordination.Client[1]", StringComparison.Ordinal));
        Assert.DoesNotContain(log, line => line.Contains("secret", StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_host_does_not_start_with_invalid_settings()
    {
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:AttemptTimeout"] = "01:00:00",
            ["Coordination:UserName"] = "alice",
            ["Coordination:Tls:KeyFile"] = "key.pem",
        });

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.All(
            ["Endpoints", "AttemptTimeout", "Password", "Tls"], name => Assert.Contains(name, error.Message, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Endpoints", "{0},127.0.0.1:1")]
    [InlineData("Endpoints:0", "{0}")]
    [InlineData("Endpoints:0", " http://{0}/ ")]
    public async Task Configuration_accepts_the_endpoint_formats_of_etcdctl(string key, string form)
    {
        await using var server = await FakeServer.Start();
        var text = string.Format(System.Globalization.CultureInfo.InvariantCulture, form, new Uri(server.Url).Authority);
        using var host = Build(new Dictionary<string, string?> { [$"Coordination:{key}"] = text, ["Coordination:Namespace"] = "app/" });
        await host.StartAsync(Cancelled);

        var client = host.Services.GetRequiredService<CoordinationClient>();

        await client.KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);
        Assert.Equal("app/", client.Root.Prefix.ToString());
    }

    [Theory]
    [InlineData("http://127.0.0.1:99999")]
    [InlineData("localhost")]
    public async Task A_host_does_not_start_with_an_invalid_endpoint(string endpoint)
    {
        using var host = Build(new Dictionary<string, string?> { ["Coordination:Endpoints:0"] = endpoint });

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.Contains($"Endpoints has '{endpoint}', ", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Misspelt_settings_are_named()
    {
        using var broken = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoint"] = "127.0.0.1:2379",
            ["Coordination:User"] = "shop",
            ["Coordination:Pasword"] = "secret",
            ["Coordination:Tls:Keyfiel"] = "key.pem",
            ["Coordination:Registrations:Admin"] = "Names that resemble no setting are allowed.",
        });

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => broken.StartAsync(Cancelled));

        Assert.EndsWith(
            "name at least one server. Endpoint is no setting: write Endpoints. Pasword is no setting: write Password. "
                + "User is no setting: write UserName. Tls:Keyfiel is no setting: write Tls:KeyFile.",
            error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_does_not_start_with_days_where_seconds_were_meant()
    {
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = "127.0.0.1:2379",
            ["Coordination:RequestTimeout"] = "5",
        });

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.Contains("RequestTimeout is 5 days; it must be between 10 ms and 1 day.", error.Message, StringComparison.Ordinal);
        Assert.Contains("write \"00:00:05\" for 5 s.", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Valid_durations_of_whole_days_are_logged_as_a_warning()
    {
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = "127.0.0.1:2379",
            ["Coordination:KeepAlivePingDelay"] = "10",
        });
        await host.StartAsync(Cancelled);

        host.Services.GetRequiredService<CoordinationClient>();

        var log = Assert.Single(host.Services.GetServices<ILoggerProvider>().OfType<ListLoggerProvider>()).Lines;
        var line = Assert.Single(log, line => line.StartsWith("Coordination.Client[8]", StringComparison.Ordinal));
        Assert.Contains("KeepAlivePingDelay is a day or longer. .NET reads \"10\" as 10 days;", line, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_host_does_not_start_without_the_trusted_authorities()
    {
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = "https://127.0.0.1:2379",
            ["Coordination:Tls:TrustedAuthorityFile"] = "no-such-file.pem",
        });

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.Contains("no-such-file.pem", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task Replaced_files_are_used_without_a_restart()
    {
        using var files = new TlsFiles();
        using var former = new TlsFiles();
        await using var server = await files.StartServer(ServerKind.Coordinator);
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = server.Url,
            ["Coordination:RequestTimeout"] = "00:00:03",
            ["Coordination:Tls:TrustedAuthorityFile"] = former.AuthorityFile,
            ["Coordination:Tls:CertificateFile"] = former.ClientCertificateFile,
            ["Coordination:Tls:KeyFile"] = former.ClientKeyFile,
        });
        await host.StartAsync(Cancelled);
        var keys = host.Services.GetRequiredService<CoordinationClient>().KeyValues;
        await Assert.ThrowsAsync<UnavailableException>(() => keys.GetAsync("k", cancellationToken: Cancelled));

        File.Copy(files.AuthorityFile, former.AuthorityFile, overwrite: true);
        File.Copy(files.ClientCertificateFile, former.ClientCertificateFile, overwrite: true);
        File.Copy(files.ClientKeyFile, former.ClientKeyFile, overwrite: true);

        await keys.ReadUntilServed();
        await host.StopAsync(Cancelled);
    }

    /// <summary>As etcdctl does with the same files.</summary>
    [Fact]
    [Trait("Tier", "System")]
    public async Task A_client_sends_all_certificates_of_its_file_and_trusts_each_configured_one()
    {
        using var files = new TlsFiles();
        var own = files.IssueBelow("bob");
        await using var server = await files.StartServer(ServerKind.Etcd);
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = server.Url,
            ["Coordination:Tls:TrustedAuthorityFile"] = files.ServerCertificateFile,
            ["Coordination:Tls:CertificateFile"] = own.CertificateFile,
            ["Coordination:Tls:KeyFile"] = own.KeyFile,
        });
        await host.StartAsync(Cancelled);

        var put = await host.Services.GetRequiredService<CoordinationClient>().KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);

        Assert.True(put.Revision > 0);
        await host.StopAsync(Cancelled);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_client_sends_the_certificate_of_its_settings()
    {
        using var files = new TlsFiles();
        await using var server = await files.StartServer(ServerKind.Etcd);
        using var host = Build(new Dictionary<string, string?>
        {
            ["Coordination:Endpoints:0"] = server.Url,
            ["Coordination:Tls:TrustedAuthorityFile"] = files.AuthorityFile,
            ["Coordination:Tls:CertificateFile"] = files.ClientCertificateFile,
            ["Coordination:Tls:KeyFile"] = files.ClientKeyFile,
        });
        await host.StartAsync(Cancelled);

        var put = await host.Services.GetRequiredService<CoordinationClient>().KeyValues.PutAsync("k", "v", cancellationToken: Cancelled);

        Assert.True(put.Revision > 0);
        await host.StopAsync(Cancelled);
    }

    [Fact]
    [Trait("Tier", "System")]
    public async Task A_host_is_healthy_while_its_cluster_responds()
    {
        await using var server = await FakeServer.Start();
        await using var services = new ServiceCollection()
            .AddLogging()
            .AddCoordination(settings =>
            {
                settings.Endpoints.Add(new Uri(server.Url));

                // Long enough for the first request on a busy machine. The last check takes the full timeout.
                (settings.RequestTimeout, settings.AttemptTimeout) = (TimeSpan.FromSeconds(5), TimeSpan.FromSeconds(5));
            }).Services
            .AddHealthChecks().AddCoordination(failureStatus: HealthStatus.Degraded, tags: ["ready"]).Services
            .BuildServiceProvider();
        var health = services.GetRequiredService<HealthCheckService>();

        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(Cancelled)).Status);
        server.KeyValues.OnRange = (_, _) => throw new RpcException(
            new Status(StatusCode.PermissionDenied, "etcdserver: permission denied"));
        Assert.Equal(HealthStatus.Healthy, (await health.CheckHealthAsync(Cancelled)).Status);
        server.KeyValues.OnRange = (_, _) => throw new RpcException(new Status(StatusCode.Unavailable, "etcdserver: no leader"));
        var report = await health.CheckHealthAsync(Cancelled);

        Assert.Equal(HealthStatus.Degraded, report.Status);
        Assert.StartsWith("No server could serve", report.Entries["coordination"].Description, StringComparison.Ordinal);
    }

    private static IHost Build(IEnumerable<KeyValuePair<string, string?>> configuration)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Configuration.AddInMemoryCollection(configuration);
        builder.Logging.AddProvider(new ListLoggerProvider());
        builder.Services.AddCoordination(builder.Configuration.GetSection("Coordination"));
        return builder.Build();
    }
}
