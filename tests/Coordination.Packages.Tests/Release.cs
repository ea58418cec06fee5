using System.Reflection;

namespace Coordination.Packages.Tests;

/// <summary>
/// The packages that the release script makes of this build, in a folder outside of the repository with a <c>nuget.config</c> for all
/// projects in it. Their version is unique, and they are installed into a separate folder, so that a test never gets an older build from a
/// cache. Packages of others come from the user's folder if they are there.
/// </summary>
public sealed class Release : IAsyncLifetime
{
    public const string ProjectUrl = "https://example.org/coordination";

    public static readonly TimeSpan Limit = TimeSpan.FromMinutes(5);

    private static readonly string[] ToolsAndTemplates = ["coordinator", "coordctl", "coordination-proxy", "Coordination.Templates"];

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("coordination-release-");

    /// <summary>Gets how the tests and the packages were built.</summary>
    public static string Configuration { get; } =
        typeof(Release).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;

    public string Version { get; } = $"0.0.0-test.{Guid.NewGuid():n}";

    public string Folder => _folder.FullName;

    public string PackageFolder => Path.Combine(Folder, "packages");

    /// <summary>Gets a folder in which the .NET SDK finds tools only in this release. They include everything that they need.</summary>
    public string ToolFolder => Path.Combine(Folder, "tools");

    /// <summary>Gets the names of the packages for applications.</summary>
    public IEnumerable<string> Libraries =>
        Directory.GetFiles(PackageFolder, "*.nupkg")
            .Select(path => Path.GetFileName(path).Replace($".{Version}.nupkg", string.Empty, StringComparison.Ordinal))
            .Except(ToolsAndTemplates);

    /// <summary>Gets the names of the packages that applications in the folder have installed.</summary>
    public IEnumerable<string> Installed =>
        Directory.GetDirectories(Path.Combine(Folder, "installed")).Select(static path => Path.GetFileName(path));

    public async ValueTask InitializeAsync()
    {
        var userFolder = Environment.GetEnvironmentVariable("NUGET_PACKAGES")
            ?? Path.Combine(Environment.GetFolderPath(Environment.SpecialFolder.UserProfile), ".nuget", "packages");
        Write("nuget.config", $"""
            <configuration>
              <packageSources><add key="release" value="packages" /></packageSources>
              <fallbackPackageFolders><add key="user" value="{userFolder}" /></fallbackPackageFolders>
            </configuration>
            """);

        Write("tools/nuget.config", """
            <configuration>
              <packageSources><clear /><add key="release" value="../packages" /></packageSources>
            </configuration>
            """);

        await RunAsync(
            "env", $"Configuration={Configuration}", $"RepositoryUrl={ProjectUrl}.git", RepositoryFile.Find("deploy/release/make.sh"),
            "--no-build", "--version", Version, "--output", Folder, "packages");

        // For all programs that the tests start.
        Environment.SetEnvironmentVariable("NUGET_PACKAGES", Path.Combine(Folder, "installed"));
    }

    /// <summary>Runs a program in the folder, and returns what it prints. It fails unless the program exits with 0.</summary>
    public async Task<string> RunAsync(string program, params string[] arguments)
    {
        var run = await ProgramRun.Expect(program, arguments, Limit, TestContext.Current.CancellationToken, Folder);
        return run.Output;
    }

    /// <summary>Runs an application that was built in the folder, and returns what it prints.</summary>
    public Task<string> RunApplicationAsync(string name, params string[] arguments) =>
        RunAsync("dotnet", [$"{name}/bin/Debug/net11.0/{name}.dll", .. arguments]);

    /// <summary>Writes a file into the folder, with the version of the packages.</summary>
    public void Write(string path, string text)
    {
        var full = Path.Combine(Folder, path);
        Directory.CreateDirectory(Path.GetDirectoryName(full)!);
        File.WriteAllText(full, text.Replace("PACKAGE_VERSION", Version, StringComparison.Ordinal));
    }

    /// <summary>Writes the files of an application, which are resources of the tests, into a folder of the same name.</summary>
    public void WriteResources(string application)
    {
        var tests = typeof(Release).Assembly;
        var names = tests.GetManifestResourceNames();
        foreach (var name in names.Where(name => name.StartsWith($"{application}/", StringComparison.Ordinal)))
        {
            using var reader = new StreamReader(tests.GetManifestResourceStream(name)!);
            Write(name.Replace(".txt", string.Empty, StringComparison.Ordinal), reader.ReadToEnd());
        }
    }

    public ValueTask DisposeAsync()
    {
        _folder.Delete(recursive: true);
        return ValueTask.CompletedTask;
    }
}
