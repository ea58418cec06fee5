using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Coordination.Server.Hosting;

/// <summary>
/// Keeps the single-file server running while an upgrade replaces its file. .NET opens that file by its path whenever it first needs an
/// assembly, and crashes if it finds another release there. Assemblies that are loaded keep the old file.
/// </summary>
internal static class BundledAssemblies
{
    /// <summary>Loads every assembly that the server references, directly or not. Does nothing in other builds.</summary>
    [UnconditionalSuppressMessage("SingleFile", "IL3000", Justification = "The empty location identifies a single file.")]
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "Only Native AOT binaries are trimmed.")]
    public static void LoadAll()
    {
        var server = typeof(BundledAssemblies).Assembly;
        if (!RuntimeFeature.IsDynamicCodeSupported || server.Location.Length > 0)
        {
            return;
        }

        HashSet<string?> seen = [];
        Queue<Assembly> pending = new([server]);
        while (pending.TryDequeue(out var assembly))
        {
            foreach (var reference in assembly.GetReferencedAssemblies())
            {
                if (seen.Add(reference.Name) && TryLoad(reference) is { } loaded)
                {
                    pending.Enqueue(loaded);
                }
            }
        }
    }

    private static Assembly? TryLoad(AssemblyName name)
    {
        try
        {
            return Assembly.Load(name);
        }
        catch (FileNotFoundException)
        {
            // .NET's facades also reference optional packages.
            return null;
        }
    }
}
