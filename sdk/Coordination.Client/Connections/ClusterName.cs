using System.Globalization;

namespace Coordination.Client;

/// <summary>The value of <see cref="ClusterGuard.Header"/>. It includes the time of a restore, because a restore can keep the id.</summary>
/// <param name="Id">The cluster's id, in hexadecimal.</param>
/// <param name="Restored">The time of the last restore or <c>--force-new-cluster</c>, in milliseconds since 1970; 0 for none.</param>
internal readonly record struct ClusterName(string Id, ulong Restored = 0)
{
    private const string RestoredField = ";restored=";

    /// <summary>Reads the result of <see cref="ToString"/>. Any other text becomes an id that no cluster has.</summary>
    public static ClusterName Parse(string text) =>
        text.IndexOf(RestoredField, StringComparison.Ordinal) is >= 0 and var end
        && ulong.TryParse(text.AsSpan(end + RestoredField.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var restored)
            ? new(text[..end], restored)
            : new(text);

    /// <summary>Returns whether this is the expected cluster, or a later restore of it.</summary>
    public bool Continues(ClusterName expected) => Id == expected.Id && Restored >= expected.Restored;

    public override string ToString() => Restored == 0 ? Id : $"{Id}{RestoredField}{Restored}";
}
