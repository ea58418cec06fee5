namespace Coordination.Processes;

/// <summary>Finds the programs that were built together with the tests. The test project must reference them.</summary>
public static class BuiltProgram
{
    /// <summary>Returns the path of a project's program, in the configuration of the tests.</summary>
    public static string Find(string project, string name)
    {
        // The folder of tests for an older framework has a suffix, as in release_linux-x64.
        var configuration = new DirectoryInfo(AppContext.BaseDirectory).Name.Split('_')[0];
        return RepositoryFile.Find($"artifacts/bin/{project}/{configuration}/{name}{(OperatingSystem.IsWindows() ? ".exe" : "")}");
    }

    /// <summary>Returns the program that an environment variable names; null if it is not set.</summary>
    public static string? FindNamed(string variable) => Environment.GetEnvironmentVariable(variable) is { Length: > 0 } path
        ? File.Exists(path) ? path : throw new FileNotFoundException($"{variable} names no file.", path)
        : null;
}
