using System.Net;
using System.Net.Security;
using System.Text.Json.Nodes;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Hosting.Server;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

/// <summary>Registrations without an address, in applications with a real web server.</summary>
public sealed class WebServerRegistrationTests(SharedServers servers)
{
    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory]
    [InlineData("urls", "http://127.0.0.1:0")]
    [InlineData("urls", "http://*:0")]
    [InlineData("urls", "http://0.0.0.0:0")]
    [InlineData("urls", "http://[::]:0")]
    [InlineData("http_ports", "0")]
    [InlineData("Kestrel:Endpoints:Web:Url", "http://127.0.0.1:0")]
    public async Task An_instance_is_registered_where_its_web_server_answers(string setting, string value)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        builder.WebHost.UseSetting(setting, value);
        builder.Services.AddServiceRegistration("orders", Quickly);

        var instance = await Registration(builder, client);

        Assert.Equal("127.0.0.1", instance.Address);
        Assert.Empty(instance.Metadata);
    }

    [Fact]
    public async Task The_health_checks_of_the_host_reach_the_registry_except_that_of_the_store()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        var database = HealthCheckResult.Unhealthy("password=secret");
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Services.AddHealthChecks().AddCheck("database", () => database)
            .AddCheck("coordination", static () => HealthCheckResult.Unhealthy());
        builder.Services.AddServiceRegistration("orders", Quickly).WithHealthChecks(interval: TimeSpan.FromMilliseconds(20));
        await using var application = builder.Build();
        await application.StartAsync(Cancelled);

        await ExpectAsync("critical unhealthy: database");
        database = HealthCheckResult.Degraded();
        await ExpectAsync("warning degraded: database");
        database = HealthCheckResult.Healthy();
        await ExpectAsync("passing ");
        await application.StopAsync(Cancelled);

        Task ExpectAsync(string expected) => Eventually.Equal(expected, async () =>
            (await client.KeyValues.GetRangeAsync(KeyRange.Prefix("services/"), cancellationToken: Cancelled)).KeyValues is [var key]
            && JsonNode.Parse(key.Value.ToString()) is { } json
                ? $"{json["status"]} {json["note"]}"
                : null);
    }

    [Theory]
    [InlineData("24:00:00", 24)]
    [InlineData("1.00:00:00", 24)]
    [InlineData("24.00:00:00", 24 * 24)]
    [InlineData("2", 48)]
    public async Task Hours_in_the_configuration_are_hours(string text, int hours)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        builder.Configuration["Instance:DeregisterCriticalAfter"] = text;
        builder.Services.AddServiceRegistration("orders").BindConfiguration("Instance");
        await using var application = builder.Build();

        var settings = application.Services.GetRequiredService<IOptionsMonitor<ServiceRegistrationSettings>>().Get("orders");

        Assert.Equal(TimeSpan.FromHours(hours), settings.DeregisterCriticalAfter);
    }

    [Fact]
    public async Task Ports_of_the_program_are_registered()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        builder.WebHost.ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        builder.Services.AddServiceRegistration("orders", Quickly);

        Assert.Equal("127.0.0.1", (await Registration(builder, client)).Address);
    }

    [Theory]
    [InlineData("http://127.0.0.1:0;https://127.0.0.1:0", null, "http")]
    [InlineData("https://127.0.0.1:0;http://127.0.0.1:0", null, "http")]
    [InlineData("http://127.0.0.1:0;https://127.0.0.1:0", "https", "https")]
    [InlineData("https://127.0.0.1:0", null, "https")]
    [InlineData("http://127.0.0.1:0;https://*:0", null, "https")]
    public async Task Http_is_preferred_among_the_addresses_that_others_reach(string urls, string? wanted, string registered)
    {
        using var authority = new TestCertificateAuthority();
        var certificate = authority.IssueServer();
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        builder.WebHost.UseKestrelHttpsConfiguration();
        builder.Configuration["urls"] = urls;
        builder.Configuration["Kestrel:Certificates:Default:Path"] = certificate.CertificateFile;
        builder.Configuration["Kestrel:Certificates:Default:KeyPath"] = certificate.KeyFile;
        builder.Services.AddServiceRegistration("orders", Quickly).Configure(instance =>
        {
            if (wanted is not null)
            {
                instance.Metadata["proxy.scheme"] = wanted;
            }
        });

        var instance = await Registration(builder, client, authority);

        Assert.Equal(registered, instance.Metadata.GetValueOrDefault("proxy.scheme", "http"));
    }

    [Fact]
    public async Task Settings_have_precedence_over_the_web_server()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        builder.Configuration["urls"] = "http://127.0.0.1:0";
        builder.Services.AddServiceRegistration("address", Quickly).Configure(instance => instance.Address = "10.0.0.7");
        builder.Services.AddServiceRegistration("port", Quickly).Configure(instance => instance.Port = 8080);
        builder.Services.AddServiceRegistration("both", Quickly).Configure(instance =>
        {
            instance.Address = "10.0.0.7";
            instance.Port = 8080;
        });
        await using var application = builder.Build();
        await application.StartAsync(Cancelled);

        Assert.Equal(("10.0.0.7", 0), await Endpoint(client, "address"));
        Assert.Equal(("127.0.0.1", 8080), await Endpoint(client, "port"));
        Assert.Equal(("10.0.0.7", 8080), await Endpoint(client, "both"));
        await application.StopAsync(Cancelled);
    }

    [Theory]
    [InlineData("127.0.0.1", "http://*:5080", "127.0.0.1:5080", null)]
    [InlineData("localhost", "http://127.0.0.1:5080", "localhost:5080", null)]
    [InlineData("balancer.test", "http://*:5080", "balancer.test:0", "but no Port")]
    [InlineData("", "http://*:5080", "127.0.0.1:5080", "cannot reach")]
    [InlineData("", "https://localhost:5443;http://localhost:5080", "localhost:5080[https, 5443]", null)]
    [InlineData("localhost", "https://localhost:5443;http://localhost:5080", "localhost:5080[https, 5443]", null, 5080)]
    [InlineData("0.0.0.0", "http://*:5080", "0.0.0.0:5080", "cannot use", 5080)]
    public async Task An_address_gets_the_ports_of_the_web_server_or_a_warning(
        string address, string urls, string found, string? warning, int port = 0)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var log = new ListLoggerProvider();
        var builder = BuilderWith(client);
        builder.Logging.AddProvider(log);
        builder.Services.AddSingleton<IServer, MemoryServer>();
        builder.Configuration["urls"] = urls;
        builder.Services.AddServiceRegistration("orders", Quickly)
            .Configure(instance => (instance.Address, instance.Port) = (address, port));
        await using var application = builder.Build();
        await application.StartAsync(Cancelled);

        var instance = await Find(client, "orders");

        Assert.Equal(found, $"{instance.Address}:{instance.Port}{string.Concat(instance.Ports)}");
        Assert.Equal(warning is not null, log.Lines.Any(line => line.Contains(warning ?? "'orders' has", StringComparison.Ordinal)));
        await application.StopAsync(Cancelled);
    }

    [Fact]
    public async Task An_application_on_a_unix_socket_does_not_start_without_an_address()
    {
        var folder = Directory.CreateTempSubdirectory("registration-");
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = BuilderWith(client);
        var url = $"http://unix:{folder.FullName}/web";
        builder.Configuration["urls"] = url;
        builder.Services.AddServiceRegistration("orders", Quickly);
        await using var application = builder.Build();

        var error = await Assert.ThrowsAsync<OptionsValidationException>(() => application.StartAsync(Cancelled));

        Assert.Equal(
            $"Service registration 'orders': Address is missing, and the web server has no address in the network (it listens on {url}). "
                + "Set the Address and the Port by which callers reach this instance.",
            error.Message);
        await application.DisposeAsync();
        folder.Delete(recursive: true);
    }

    [Fact]
    public async Task Configured_urls_are_registered_when_the_server_does_not_listen()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client);
        builder.Configuration["urls"] = "http://localhost:5080";
        builder.Services.AddServiceRegistration("orders", Quickly);
        using var host = builder.Build();
        await host.StartAsync(Cancelled);

        Assert.Equal(("localhost", 5080), await Endpoint(client, "orders"));
        await host.StopAsync(Cancelled);
    }

    [Fact]
    public async Task An_application_whose_server_is_in_memory_starts_without_a_registration()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var log = new ListLoggerProvider();
        var builder = BuilderWith(client);
        builder.Logging.AddProvider(log);
        builder.Services.AddSingleton<IServer, MemoryServer>();
        builder.Services.AddServiceRegistration("orders", Quickly);
        await using var application = builder.Build();
        await application.StartAsync(Cancelled);

        Assert.Contains(log.Lines, line => line.Contains("does not listen", StringComparison.Ordinal));
        Assert.Empty(await new ServiceRegistry(client.Root).GetInstancesAsync("orders", InstanceFilter.All, Cancelled));
        await application.StopAsync(Cancelled);
    }

    private static WebApplicationBuilder BuilderWith(CoordinationClient client)
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddSingleton(client);
        builder.Services.AddSingleton<IConnectionListenerFactory, LoopbackTransport>();
        return builder;
    }

    private static void Quickly(ServiceRegistrationSettings settings) => settings.DrainTime = TimeSpan.Zero;

    /// <summary>Runs an application, calls it at its registered address, and returns the registration.</summary>
    private static async Task<ServiceInstance> Registration(
        WebApplicationBuilder builder, CoordinationClient client, TestCertificateAuthority? authority = null)
    {
        await using var application = builder.Build();
        application.MapGet("/", () => "served");
        await application.StartAsync(Cancelled);
        var instance = await Find(client, "orders");
        using var http = new HttpClient(
            new SocketsHttpHandler { SslOptions = authority?.ClientOptions() ?? new SslClientAuthenticationOptions() });
        var scheme = instance.Metadata.GetValueOrDefault("proxy.scheme", "http");
        Assert.Equal("served", await http.GetStringAsync($"{scheme}://{instance.Address}:{instance.Port}", Cancelled));
        await application.StopAsync(Cancelled);
        return instance;
    }

    private static async Task<(string Address, int Port)> Endpoint(CoordinationClient client, string service)
    {
        var instance = await Find(client, service);
        return (instance.Address, instance.Port);
    }

    private static async Task<ServiceInstance> Find(CoordinationClient client, string service)
    {
        await foreach (var instances in new ServiceRegistry(client.Root).WatchAsync(service, cancellationToken: Cancelled))
        {
            if (instances.Count > 0)
            {
                return instances.Single();
            }
        }

        throw new InvalidOperationException("The watch has ended.");
    }
}
