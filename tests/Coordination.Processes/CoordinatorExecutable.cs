using System.Reflection;

namespace Coordination.Processes;

/// <summary>Where the product's program is: as built, or the one that COORDINATOR_EXECUTABLE names.</summary>
public static class CoordinatorExecutable
{
    private static readonly (string Kind, string Configuration)[] Builds =
        [("publish", "release"), ("publish", "debug"), ("bin", "release"), ("bin", "debug")];

    /// <summary>Returns the path of the program.</summary>
    /// <exception cref="FileNotFoundException">The program was not built. The message says how to build it.</exception>
    public static string Find()
    {
        var named = Environment.GetEnvironmentVariable("COORDINATOR_EXECUTABLE");
        if (!string.IsNullOrEmpty(named))
        {
            return File.Exists(named) ? named : throw new FileNotFoundException("COORDINATOR_EXECUTABLE names no file.", named);
        }

        return FindNewest(Builds);
    }

    /// <summary>Returns the path of the program as <c>dotnet build</c> makes it. Natively compiled ones have no silo.</summary>
    /// <exception cref="FileNotFoundException">The program was not built.</exception>
    public static string FindOrdinary() => FindNewest(Builds.Where(static build => build.Kind == "bin"));

    private static string FindNewest(IEnumerable<(string Kind, string Configuration)> builds) =>
        Candidates(builds).Where(File.Exists).MaxBy(File.GetLastWriteTimeUtc) ?? throw new FileNotFoundException(
            "The coordinator is not built: run `dotnet build coordinator/Coordination.Server`, or set COORDINATOR_EXECUTABLE.");

    private static IEnumerable<string> Candidates(IEnumerable<(string Kind, string Configuration)> builds)
    {
        var artifacts = typeof(CoordinatorExecutable).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>()
            .Single(metadata => metadata.Key == "ArtifactsPath").Value!;
        return builds.Select(build => Path.Combine(artifacts, build.Kind, "Coordination.Server", build.Configuration, "coordinator"));
    }
}
