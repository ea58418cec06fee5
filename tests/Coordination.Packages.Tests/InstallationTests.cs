using System.Runtime.InteropServices;
using Coordination.Fixtures;

namespace Coordination.Packages.Tests;

/// <summary>Uses the packages, tools and templates as their users do.</summary>
public sealed class InstallationTests(Release release)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Application_and_templates_build_with_the_packages_and_the_application_works()
    {
        release.WriteResources("Shop");
        release.WriteResources("Released");
        release.WriteResources("Mixed");
        release.WriteResources("InMemory");
        release.WriteResources("Net8");
        release.Write("AppHost/AppHost.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
              <ItemGroup><PackageReference Include="Coordination.Aspire.Hosting" Version="PACKAGE_VERSION" /></ItemGroup>
            </Project>
            """);

        string[] hive = ["--debug:custom-hive", Path.Combine(release.Folder, "hive")];
        var templates = Path.Combine(release.PackageFolder, $"Coordination.Templates.{release.Version}.nupkg");
        await release.RunAsync("dotnet", ["new", "install", templates, .. hive]);
        await release.RunAsync("dotnet", ["new", "coordination-service", "-o", "OrderHistory", .. hive]);
        await release.RunAsync("dotnet", ["new", "coordination-worker", "-o", "Cleanup", .. hive]);
        Assert.Contains("\"order-history\"", await File.ReadAllTextAsync(Path.Combine(release.Folder, "OrderHistory/Program.cs"), Token));

        release.Write("All.slnx", """
            <Solution>
              <Project Path="Shop/Shop.csproj" />
              <Project Path="Released/Released.csproj" />
              <Project Path="Mixed/Mixed.csproj" />
              <Project Path="InMemory/InMemory.csproj" />
              <Project Path="Net8/Net8.csproj" />
              <Project Path="OrderHistory/OrderHistory.csproj" />
              <Project Path="Cleanup/Cleanup.csproj" />
              <Project Path="AppHost/AppHost.csproj" />
            </Solution>
            """);
        await release.RunAsync("dotnet", "build", "All.slnx", "--nologo", "--verbosity", "quiet");

        Assert.Equal(
            "found 1 instance\nlocked\nelected me\nrouted to order 42\nsilo Active\n",
            await release.RunApplicationAsync("Shop", $"{ReservedPorts.Next()}"));
        Assert.Equal("serves with Warning, slow\n", await release.RunApplicationAsync("Released"));
        Assert.Equal("does not serve, passing, Unhealthy\n", await release.RunApplicationAsync("Mixed"));
        Assert.Equal(
            "/: Hello from order-history.\n/healthz: Healthy\n/readyz: Healthy\n/healthz: Healthy\n/readyz: Degraded\n",
            await release.RunApplicationAsync("InMemory"));
        await using var server = await ServerCluster.Start(ServerKind.Coordinator, 1, Token);
        Assert.Equal(
            ".NET 8 is Healthy\norders says hello\nreport is done\nsilo Active\n",
            await release.RunAsync(Path.Combine(release.Folder, "Net8/bin/Debug/net8.0/Net8"), server.Url, $"{ReservedPorts.Next()}"));
        AssertHasNativeLibrariesOfThisMachine("Shop/bin/Debug/net11.0");
        Assert.Empty(release.Libraries.Except(release.Installed, StringComparer.OrdinalIgnoreCase));
    }

    [Fact]
    public async Task Tools_run_a_server_and_read_from_it()
    {
        foreach (var tool in (string[])["coordinator", "coordctl"])
        {
            await release.RunAsync(
                "dotnet", "tool", "install", tool, "--version", release.Version, "--source", release.PackageFolder, "--tool-path", "tools");
        }

        var ports = LoopbackPorts.Find();
        var folder = Directory.CreateDirectory(Path.Combine(release.Folder, "server"));
        var command = new ServerCommand(Path.Combine(release.ToolFolder, "coordinator"));
        var proxy = $"http://127.0.0.1:{ReservedPorts.Next()}";
        await using var server = ServerProcess.Start(command, ports, folder, ["--dev", $"--proxy-listen={proxy}", "--dns-listen="]);
        var coordctl = Path.Combine(release.ToolFolder, "coordctl");
        var endpoint = $"--endpoints={ports.ClientUrl}";

        await release.RunAsync(coordctl, endpoint, "--dial-timeout=20s", "--command-timeout=20s", "put", "greeting", "hello");
        Assert.Equal("greeting\nhello\n", await release.RunAsync(coordctl, endpoint, "get", "greeting"));

        await release.RunAsync(coordctl, endpoint, "services", "store", "--register=a", $"--address=127.0.0.1:{ports.Client}");
        using var http = new HttpClient();
        await Eventually.Succeeds(
            () => http.GetStringAsync($"{proxy}/store/version", Token), WaitOptions.Despite<HttpRequestException>(), () => server.Output);
    }

    /// <summary>A build also runs in Linux containers on the same machine.</summary>
    private void AssertHasNativeLibrariesOfThisMachine(string output)
    {
        string[] platforms =
        [
            .. Directory.GetFiles(Path.Combine(release.Folder, output), "*rocksdb.*", SearchOption.AllDirectories)
                .Select(static path => new FileInfo(path).Directory!.Parent!.Name).Order(),
        ];
        var architecture = RuntimeInformation.OSArchitecture.ToString().ToLowerInvariant();

        Assert.Equal(new[] { $"linux-{architecture}", RuntimeInformation.RuntimeIdentifier }.Distinct().Order(), platforms);
    }
}
