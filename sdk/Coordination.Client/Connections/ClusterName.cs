using System.Globalization;

namespace Coordination.Client;

/// <summary>
/// The value of <see cref="ClusterGuard.Header"/>: a cluster's id, and the bootstrap or restore with which its data began. The id alone is
/// not unique, because it follows from the flags.
/// </summary>
/// <param name="Text">The value. A client sends only the id until a response has named the rest.</param>
internal readonly record struct ClusterName(string Text)
{
    private const string RestoredField = ";restored=";

    /// <summary>Gets the cluster's id, in hexadecimal.</summary>
    public string Id => Text.Split(';')[0];

    /// <summary>Gets the time of the last restore or <c>--force-new-cluster</c>, in milliseconds since 1970; 0 for none.</summary>
    public ulong Restored => Text.IndexOf(RestoredField, StringComparison.Ordinal) is >= 0 and var start
        && ulong.TryParse(Text.AsSpan(start + RestoredField.Length), CultureInfo.InvariantCulture, out var time) ? time : 0;

    /// <summary>Names a cluster that began with empty directories. The incarnation is 0 for clusters of releases up to 0.3.0.</summary>
    public static ClusterName OfBootstrap(ulong id, ulong incarnation) => new($"{id:x};bootstrap={incarnation:x}");

    public static ClusterName OfRestore(ulong id, ulong time) => new($"{id:x}{RestoredField}{time}");

    /// <summary>Returns whether this cluster may serve a request with the expected name.</summary>
    public bool Matches(string? expected) => Text == expected || Id == expected;

    public override string ToString() => Text;
}
