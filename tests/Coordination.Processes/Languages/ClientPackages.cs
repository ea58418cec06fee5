namespace Coordination.Processes.Languages;

/// <summary>Builds the packages of <c>sdk/node</c> and <c>sdk/python</c>, and installs them outside of the repository.</summary>
public static class ClientPackages
{
    /// <summary>Debian's Python, which has Debian's modules.</summary>
    public const string Python = "/usr/bin/python3";

    private const string Own = "tests/Coordination.Processes/Languages";

    private static readonly string[] Generated = ["node_modules", "dist", "build", "__pycache__", ".mypy_cache"];
    private static readonly Lazy<string> Root = new(CreateRoot);
    private static readonly Lazy<Task> Prepared = new(static () => Task.WhenAll(InstallForNodeAsync(), InstallForPythonAsync()));
    private static readonly Lazy<Task> Frameworks = new(static () => NodeModules.Install(Root.Value, CancellationToken.None));

    /// <summary>Gets the folder of an application that has installed both packages.</summary>
    public static string Folder => Path.Combine(Root.Value, "application");

    /// <summary>Installs the interpreters and the packages, once. A type error in the Node client fails it.</summary>
    public static Task PrepareAsync() => Prepared.Value;

    /// <summary>Also installs Express, Jest, an earlier TypeScript and redlock, in the parent of the <see cref="Folder"/>.</summary>
    public static Task PrepareFrameworksAsync() => Task.WhenAll(Prepared.Value, Frameworks.Value);

    /// <summary>Runs a program in the application's folder, and fails with its output unless it succeeds.</summary>
    public static Task<ProgramRun> RunAsync(string program, params string[] arguments) => RunInAsync("application", program, arguments);

    /// <summary>Runs a program in the copy of a client's sources: <c>node</c> or <c>python</c>.</summary>
    public static Task<ProgramRun> RunInAsync(string folder, string program, params string[] arguments) =>
        ProgramRun.Expect(program, arguments, TimeSpan.FromMinutes(3), CancellationToken.None, Path.Combine(Root.Value, folder));

    /// <summary>Installs Debian's packages of Python modules.</summary>
    public static async Task RequireModulesAsync(params string[] names)
    {
        foreach (var package in names.Select(static name => $"python3-{name}"))
        {
            await DebianPackage.Require(
                package,
                async () => (await ProgramRun.Of("dpkg", ["-s", package], TimeSpan.FromMinutes(1), CancellationToken.None)).ExitCode == 0,
                CancellationToken.None);
        }
    }

    private static string CreateRoot()
    {
        var root = Directory.CreateTempSubdirectory("coordination-clients-").FullName;
        var repository = Path.GetDirectoryName(RepositoryFile.Find("Coordination.sln"))!;

        // Deleting all modules can take longer than the test runner waits for the exit.
        AppDomain.CurrentDomain.ProcessExit += (_, _) => System.Diagnostics.Process.Start("rm", ["-rf", root]).Dispose();
        (string From, string To)[] folders =
        [
            ("sdk/node", "node"), ("sdk/python", "python"), ($"{Own}/application", "application"), ($"{Own}/frameworks", ""),
            ("examples/web-frameworks", "application"),
        ];
        Array.ForEach(folders, folder => Copy(new(Path.Combine(repository, folder.From)), Path.Combine(root, folder.To)));
        return root;
    }

    private static void Copy(DirectoryInfo source, string target)
    {
        Directory.CreateDirectory(target);
        Array.ForEach(source.GetFiles(), file => file.CopyTo(Path.Combine(target, file.Name)));
        foreach (var folder in source.GetDirectories().ExceptBy(Generated, static folder => folder.Name))
        {
            Copy(folder, Path.Combine(target, folder.Name));
        }
    }

    private static async Task InstallForNodeAsync()
    {
        await DebianPackage.Require("nodejs", command: "node", CancellationToken.None);
        var sources = Path.Combine(Root.Value, "node");
        await NodeModules.Install(sources, CancellationToken.None);
        await RunInAsync("node", "npm", "pack");
        await File.WriteAllTextAsync(Path.Combine(Folder, "package.json"), "{}");
        await RunAsync("npm", "install", "--prefer-offline", "--no-audit", "--no-fund", Directory.GetFiles(sources, "*.tgz").Single());
    }

    private static async Task InstallForPythonAsync()
    {
        await RequireModulesAsync("aiohttp", "protobuf", "pip", "setuptools", "wheel");
        await RunInAsync("python", Python, "-m", "pip", "install", "--no-index", "--no-deps", "--no-build-isolation", "-t", Folder, ".");
    }
}
