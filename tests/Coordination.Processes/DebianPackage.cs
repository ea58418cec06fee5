namespace Coordination.Processes;

/// <summary>Finds programs that tests need, and installs their Debian package where that is allowed.</summary>
public static class DebianPackage
{
    private static readonly SemaphoreSlim OneAtATime = new(1, 1);
    private static readonly TimeSpan InstallationMax = TimeSpan.FromMinutes(10);

    /// <summary>Test programs run in parallel, and apt-get fails while another instance updates the package lists.</summary>
    private static readonly string LockFile = Path.Combine(Path.GetTempPath(), "coordination-tests-apt.lock");

    /// <summary>The path of <paramref name="command"/>, which <paramref name="package"/> provides.</summary>
    /// <exception cref="InvalidOperationException">It is missing and cannot be installed; says what to do.</exception>
    public static async Task<string> Require(string package, string command, CancellationToken cancellationToken)
    {
        SystemTier.Demand($"the Debian package {package}");
        await OneAtATime.WaitAsync(cancellationToken);
        try
        {
            if (FindOnPath(command) is { } present)
            {
                return present;
            }

            await Install(package, cancellationToken);
            return FindOnPath(command)
                ?? throw new InvalidOperationException($"The package {package} was installed but brought no '{command}'.");
        }
        finally
        {
            OneAtATime.Release();
        }
    }

    /// <summary>Installs <paramref name="package"/> unless <paramref name="isPresent"/> returns true.</summary>
    public static async Task Require(string package, Func<Task<bool>> isPresent, CancellationToken cancellationToken)
    {
        SystemTier.Demand($"the Debian package {package}");
        await OneAtATime.WaitAsync(cancellationToken);
        try
        {
            if (!await isPresent())
            {
                await Install(package, cancellationToken);
            }
        }
        finally
        {
            OneAtATime.Release();
        }
    }

    /// <summary>Returns the path of an installed command; null if it is missing.</summary>
    public static string? FindOnPath(string command) =>
        (Environment.GetEnvironmentVariable("PATH") ?? "").Split(Path.PathSeparator)
            .Append("/usr/bin")
            .Select(directory => Path.Combine(directory, command))
            .FirstOrDefault(File.Exists);

    private static async Task Install(string package, CancellationToken cancellationToken)
    {
        if (!Environment.IsPrivilegedProcess || FindOnPath("apt-get") is not { } aptGet)
        {
            throw new InvalidOperationException($"The Debian package {package} is needed and missing: run `apt-get install {package}`.");
        }

        string[] command = [LockFile, aptGet, "-o", "DPkg::Lock::Timeout=120"];
        await ProgramRun.Expect("flock", [.. command, "update"], InstallationMax, cancellationToken);
        await ProgramRun.Expect(
            "flock", [.. command, "install", "-y", "--no-install-recommends", package], InstallationMax, cancellationToken);
    }
}
