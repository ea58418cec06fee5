using System.Globalization;

namespace Coordination.Client;

/// <summary>The value of <see cref="ClusterGuard.Header"/>. It includes the time of a restore, because a restore can keep the id.</summary>
/// <param name="Id">The cluster's id, in hexadecimal.</param>
/// <param name="Restored">The time of the last restore or <c>--force-new-cluster</c>, in milliseconds since 1970; 0 for none.</param>
internal readonly record struct ClusterName(string Id, long Restored = 0)
{
    /// <summary>The time in the name that a client sends while it knows only the id.</summary>
    public const long AnyRestore = -1;

    private const string RestoredField = ";restored=";

    /// <summary>Reads the result of <see cref="ToString"/>. Any other text becomes an id that no cluster has.</summary>
    public static ClusterName Parse(string text) =>
        text.IndexOf(RestoredField, StringComparison.Ordinal) is >= 0 and var end
        && long.TryParse(text.AsSpan(end + RestoredField.Length), CultureInfo.InvariantCulture, out var restored)
            ? new(text[..end], restored)
            : new(text);

    /// <summary>Returns whether this cluster may serve a request with the expected name.</summary>
    public bool Matches(ClusterName expected) => Id == expected.Id && (Restored == expected.Restored || expected.Restored == AnyRestore);

    public override string ToString() => Restored == 0 ? Id : string.Create(CultureInfo.InvariantCulture, $"{Id}{RestoredField}{Restored}");
}
