using System.Reflection;

namespace Coordination.Programs;

/// <summary>The version of this product, which all its programs share.</summary>
internal static class ProductVersion
{
    /// <summary>Gets the release with its commit, such as <c>0.2.0+1a2b3c</c>.</summary>
    public static string Full { get; } =
        typeof(ProductVersion).Assembly.GetCustomAttribute<AssemblyInformationalVersionAttribute>()?.InformationalVersion ?? "unknown";

    /// <summary>Gets the release without the commit.</summary>
    public static string Release => Full.Split('+')[0];
}
