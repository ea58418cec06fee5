using System.Reflection;
using System.Runtime.Loader;

namespace Coordination.Recipes.Tests.Locks.Torture;

/// <summary>Runs the <see cref="LockWorkload"/> with the client libraries of an earlier release.</summary>
/// <param name="folder">The folder of that release's server, which has the libraries.</param>
internal sealed class ReleasedClient(string folder) : AssemblyLoadContext
{
    /// <summary>The first argument of the test program for this role.</summary>
    public const string Argument = "take-lock-with";

    public Task<int> RunAsync(string name, string[] endpoints) =>
        LoadFromAssemblyPath(typeof(LockWorkload).Assembly.Location).GetType(typeof(LockWorkload).FullName!)!
            .GetMethod(nameof(LockWorkload.RunUntilInputEndsAsync))!
            .CreateDelegate<Func<string, IReadOnlyList<string>, Task<int>>>()(name, endpoints);

    protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name!.StartsWith("Coordination.", StringComparison.Ordinal)
        && assemblyName.Name is not ("Coordination.Fixtures" or "Coordination.Processes")
        ? LoadFromAssemblyPath(Path.Combine(folder, $"{assemblyName.Name}.dll"))
        : null;
}
