using System.Formats.Tar;
using System.IO.Compression;
using System.Text.Json;

namespace Coordination.Packages.Tests.Containers;

/// <summary>Makes a container image, and reads what a container engine gets.</summary>
public sealed class ContainerTests(Release release)
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Image_of_the_coordinator_starts_it_for_clients_in_other_containers()
    {
        var (settings, files) = await PublishAsync("coordinator/Coordination.Server", "coordinator");
        var ports = settings.GetProperty("ExposedPorts").EnumerateObject().Select(static port => port.Name);
        var variables = Texts(settings.GetProperty("Env")).Select(static variable => variable.Split('=', 2))
            .ToDictionary(static variable => variable[0], static variable => variable[1]);

        Assert.Equal("1654", settings.GetProperty("User").GetString());
        Assert.Equal(["dotnet", "/app/coordinator.dll"], Texts(settings.GetProperty("Entrypoint")));
        Assert.False(settings.TryGetProperty("Cmd", out _));
        Assert.Equal(["2379/tcp", "2380/tcp"], ports.Order());
        Assert.Equal("http://0.0.0.0:2379", variables["ETCD_LISTEN_CLIENT_URLS"]);
        Assert.Equal("/home/app", Path.GetDirectoryName(variables["ETCD_DATA_DIR"]));
        Assert.Contains("app/coordinator.dll", files);
    }

    [Fact]
    [Trait("Tier", "Long")]
    public async Task Image_of_coordctl_runs_its_arguments_and_has_the_libraries_of_backups()
    {
        var (settings, files) = await PublishAsync("coordinator/Coordination.Ctl", "coordctl", "-p:PublishSingleFile=false");

        Assert.Equal("1654", settings.GetProperty("User").GetString());
        Assert.Equal(["dotnet", "/app/coordctl.dll"], Texts(settings.GetProperty("Entrypoint")));
        Assert.Contains("app/AWSSDK.SecurityToken.dll", files);
        Assert.Contains(files, static file => file.EndsWith("/librocksdb.so", StringComparison.Ordinal));
    }

    private static IEnumerable<string> Texts(JsonElement array) => array.EnumerateArray().Select(static item => item.GetString()!);

    private static Dictionary<string, byte[]> ReadFiles(Stream archive)
    {
        using var reader = new TarReader(archive);
        Dictionary<string, byte[]> files = [];
        while (reader.GetNextEntry() is { } entry)
        {
            using var content = new MemoryStream();
            entry.DataStream?.CopyTo(content);
            files[entry.Name.TrimStart('.', '/')] = content.ToArray();
        }

        return files;
    }

    /// <summary>Returns the settings of an image, and the files of its last layer.</summary>
    private async Task<(JsonElement Settings, string[] Files)> PublishAsync(string project, string name, params string[] properties)
    {
        await using var registry = await BaseImageRegistry.StartAsync(Token);
        var archive = Path.Combine(release.Folder, $"{name}.tar");

        // The image contains the files of the last build, because compiling a program for one platform takes minutes.
        await release.RunAsync(
            "dotnet",
            [
                "publish", RepositoryFile.Find(project), "-t:PublishContainer", "--no-build", "--configuration", Release.Configuration,
                "-p:UseCurrentRuntimeIdentifier=false", "-p:PublishReadyToRun=false", $"-p:PublishDir={release.Folder}/{name}-image/",
                $"-p:ContainerBaseImage={registry.Image}", $"-p:ContainerArchiveOutputPath={archive}", .. properties,
            ]);

        var files = ReadFiles(File.OpenRead(archive));
        var image = JsonSerializer.Deserialize<JsonElement>(files["manifest.json"])[0];
        var configuration = files[image.GetProperty("Config").GetString()!];
        var layer = files[Texts(image.GetProperty("Layers")).Last()];
        return (
            JsonSerializer.Deserialize<JsonElement>(configuration).GetProperty("config"),
            [.. ReadFiles(new GZipStream(new MemoryStream(layer), CompressionMode.Decompress)).Keys]);
    }
}
