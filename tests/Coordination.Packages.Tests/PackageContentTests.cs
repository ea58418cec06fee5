using System.IO.Compression;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;
using System.Text;
using System.Xml.Linq;

namespace Coordination.Packages.Tests;

/// <summary>Reads the files that the release script made.</summary>
public sealed class PackageContentTests(Release release)
{
    private static readonly string[] Described = ["license", "readme", "icon", "description", "tags"];

    private static readonly string[] PartsOfServers =
    [
        "Coordination.Consul", "Coordination.Discovery", "Coordination.Metrics", "Coordination.Orleans.Embedded", "Coordination.Programs",
        "Coordination.Proxy", "Coordination.Proxy.Declarations", "Coordination.Rollouts", "Coordination.Server", "Coordination.Testing",
        "Coordination.Tokens",
    ];

    private string[] Packages => Directory.GetFiles(release.PackageFolder, "*.nupkg");

    [Fact]
    public void Packages_have_all_that_users_expect()
    {
        var notes = RepositoryFile.Read("CHANGELOG.md").Split("\n## ")[1].Split('\n', 2)[1].Trim();
        Assert.All(Packages, path =>
        {
            using var package = ZipFile.OpenRead(path);
            string[] files = [.. package.Entries.Select(static entry => entry.FullName)];
            using var nuspec = package.GetEntry(files.Single(static file => file.EndsWith(".nuspec", StringComparison.Ordinal)))!.Open();
            var metadata = XDocument.Load(nuspec).Root!.Elements().Single(static element => element.Name.LocalName == "metadata")
                .Elements().ToDictionary(static element => element.Name.LocalName);

            Assert.Empty(Described.Except(metadata.Keys));
            Assert.Equal(notes, metadata["releaseNotes"].Value);
            Assert.Equal(Release.ProjectUrl, metadata["projectUrl"].Value);
            Assert.Equal($"{Release.ProjectUrl}.git", (string?)metadata["repository"].Attribute("url"));
            Assert.Contains("README.md", files);
            Assert.Contains("icon.png", files);
            string[] libraries = [.. files.Where(static file => file.StartsWith("lib/", StringComparison.Ordinal))];
            Assert.Equal(libraries.Length > 0, libraries.Any(static library => Path.GetExtension(library) == ".xml"));
        });
    }

    /// <summary>MudBlazor is only in the console, which is a resource, and Snappy only in RocksDB's native library.</summary>
    [Theory]
    [InlineData("coordinator", "Yarp.ReverseProxy", "MudBlazor", "Snappy")]
    [InlineData("coordctl", "AWSSDK.S3", "MudBlazor", "Snappy")]
    [InlineData("coordination-proxy", "Yarp.ReverseProxy", "Google.Protobuf")]
    [InlineData("Coordination.Server", "MudBlazor")]
    public void Packages_with_software_of_others_have_its_notices(string name, params string[] contained)
    {
        using var package = ZipFile.OpenRead(Path.Combine(release.PackageFolder, $"{name}.{release.Version}.nupkg"));
        using var reader = new StreamReader(Assert.Single(package.Entries, static entry => entry.Name == "THIRD-PARTY-NOTICES.txt").Open());
        var notices = reader.ReadToEnd();

        Assert.All(contained, software => Assert.Matches($@"\n{software}( [\d.]+)?: (MIT|Apache-2.0|BSD-3-Clause)\. \S", notices));
        Assert.Contains("TERMS AND CONDITIONS FOR USE, REPRODUCTION, AND DISTRIBUTION", notices, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("coordinator")]
    [InlineData("coordctl")]
    public void Tools_have_RocksDB_for_glibc_and_for_musl(string name)
    {
        using var package = ZipFile.OpenRead(Path.Combine(release.PackageFolder, $"{name}.{release.Version}.nupkg"));

        Assert.Equal(
            ["librocksdb-musl.so", "librocksdb.so"],
            package.Entries.Where(static entry => entry.FullName.Contains("/linux-x64/native/", StringComparison.Ordinal))
                .Select(static entry => entry.Name).Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Only_the_parts_of_servers_need_dotnet_10()
    {
        var withoutNet8 = release.Libraries.Where(name =>
        {
            using var package = ZipFile.OpenRead(Path.Combine(release.PackageFolder, $"{name}.{release.Version}.nupkg"));
            return package.GetEntry($"lib/net8.0/{name}.dll") is null;
        });

        Assert.Equal(PartsOfServers, withoutNet8.Order(StringComparer.Ordinal));
    }

    [Fact]
    public void Libraries_have_the_strong_name_and_paths_of_the_repository_only_for_debugging()
    {
        var key = File.ReadAllBytes(RepositoryFile.Find("deploy/release/public-key.snk"));
        var root = Encoding.UTF8.GetBytes(RepositoryFile.Find("artifacts"));
        var libraries = Packages.SelectMany(ReadLibraries).ToList();

        Assert.NotEmpty(libraries);
        foreach (var (name, content) in libraries)
        {
            using var library = new PEReader(new MemoryStream(content));
            var metadata = library.GetMetadataReader();
            Assert.True(metadata.GetBlobBytes(metadata.GetAssemblyDefinition().PublicKey).SequenceEqual(key), name);
            Assert.True((content.AsSpan().IndexOf(root) >= 0) == (Release.Configuration == "Debug"), name);
        }
    }

    [Fact]
    public async Task Checksums_cover_all_files()
    {
        var report = await release.RunAsync("sha256sum", "--check", "SHA256SUMS");

        Assert.All(
            Directory.GetFiles(release.PackageFolder),
            file => Assert.Contains($"packages/{Path.GetFileName(file)}:", report, StringComparison.Ordinal));
    }

    private static IEnumerable<(string Name, byte[] Content)> ReadLibraries(string path)
    {
        using var package = ZipFile.OpenRead(path);
        foreach (var entry in package.Entries)
        {
            if (entry.FullName.StartsWith("lib/", StringComparison.Ordinal) && Path.GetExtension(entry.Name) == ".dll")
            {
                var content = new byte[entry.Length];
                using var stream = entry.Open();
                stream.ReadExactly(content);
                yield return (entry.FullName, content);
            }
        }
    }
}
