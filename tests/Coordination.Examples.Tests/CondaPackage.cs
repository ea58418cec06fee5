namespace Coordination.Examples.Tests;

/// <summary>Programs that Debian lacks. They come from conda-forge, unless they are on the PATH.</summary>
internal static class CondaPackage
{
    private static readonly SemaphoreSlim Installation = new(1, 1);

    /// <summary>Returns the path of a program, and installs its package if it is missing.</summary>
    public static async Task<string> RequireAsync(string package, string name, CancellationToken cancellationToken)
    {
        var folder = RepositoryFile.Find($"artifacts/conda/{name}");
        var program = DebianPackage.FindOnPath(name) ?? Path.Combine(folder, "bin", name);
        await Installation.WaitAsync(cancellationToken);
        try
        {
            if (!File.Exists(program))
            {
                var micromamba = DebianPackage.FindOnPath("micromamba") ?? throw new InvalidOperationException(
                    $"This test needs {name}. Add it to the PATH, or install micromamba, which takes it from conda-forge.");
                await ProgramRun.Expect(
                    micromamba, ["create", "--yes", "--prefix", folder, "--override-channels", "--channel", "conda-forge", package],
                    TimeSpan.FromMinutes(5), cancellationToken);
            }

            return program;
        }
        finally
        {
            Installation.Release();
        }
    }
}
