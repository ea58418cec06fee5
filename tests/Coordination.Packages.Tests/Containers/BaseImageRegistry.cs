using System.Security.Cryptography;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Logging;

namespace Coordination.Packages.Tests.Containers;

/// <summary>
/// A container registry with one image, which has the settings of Microsoft's image for ASP.NET Core and no files. The .NET SDK reads base
/// images only from registries.
/// </summary>
internal sealed class BaseImageRegistry : IAsyncDisposable
{
    private const string ConfigurationType = "application/vnd.docker.container.image.v1+json";
    private const string ManifestType = "application/vnd.docker.distribution.manifest.v2+json";

    private readonly WebApplication _host;

    private BaseImageRegistry()
    {
        string[] none = [];
        var configuration = JsonSerializer.SerializeToUtf8Bytes(new
        {
            architecture = "amd64",
            os = "linux",
            config = new
            {
                User = "1654",
                Env = (string[])["APP_UID=1654", "ASPNETCORE_HTTP_PORTS=8080"],
                Entrypoint = (string[])["/usr/bin/dotnet"],
                Cmd = (string[])["--info"],
            },
            rootfs = new { type = "layers", diff_ids = none },
            history = none,
        });
        var digest = $"sha256:{Convert.ToHexStringLower(SHA256.HashData(configuration))}";
        var manifest = JsonSerializer.SerializeToUtf8Bytes(new
        {
            schemaVersion = 2,
            mediaType = ManifestType,
            config = new { mediaType = ConfigurationType, size = configuration.Length, digest },
            layers = none,
        });

        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        _host = builder.Build();
        _host.MapGet("/v2/aspnet/manifests/{tag}", () => Results.Bytes(manifest, ManifestType));
        _host.MapGet($"/v2/aspnet/blobs/{digest}", () => Results.Bytes(configuration, ConfigurationType));
    }

    /// <summary>Gets the name of the image. The SDK uses HTTP only for localhost.</summary>
    public string Image => $"localhost:{new Uri(_host.Urls.Single()).Port}/aspnet:11.0";

    public static async Task<BaseImageRegistry> StartAsync(CancellationToken cancellationToken)
    {
        var registry = new BaseImageRegistry();
        await registry._host.StartAsync(cancellationToken);
        return registry;
    }

    public async ValueTask DisposeAsync() => await _host.DisposeAsync();
}
