namespace Coordination.Processes;

/// <summary>Installs packages of npm from a lock file.</summary>
public static class NodeModules
{
    private static readonly TimeSpan InstallationMax = TimeSpan.FromMinutes(5);

    /// <summary>Installs the packages for the lock file in a folder, if they are missing. Returns the folder with them.</summary>
    public static async Task<string> Install(string folder, CancellationToken cancellationToken)
    {
        // npm writes this file last, so it shows that the installation is complete.
        var modules = Path.Combine(folder, "node_modules");
        var installed = new FileInfo(Path.Combine(modules, ".package-lock.json"));
        if (!installed.Exists || installed.LastWriteTimeUtc < File.GetLastWriteTimeUtc(Path.Combine(folder, "package-lock.json")))
        {
            var npm = await DebianPackage.Require("npm", command: "npm", cancellationToken);
            await ProgramRun.Expect(npm, ["ci", "--ignore-scripts", "--no-audit", "--no-fund"], InstallationMax, cancellationToken, folder);
        }

        return modules;
    }
}
