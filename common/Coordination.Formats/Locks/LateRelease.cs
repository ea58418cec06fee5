namespace Coordination.Formats;

/// <summary>
/// Marks the deletion of a key whose holder has already lost it, so that the timeline shows an expiry. After an outage, the servers still
/// have such a key. The mark is a condition that always holds, so it has no effect on etcd and on earlier releases.
/// </summary>
internal static class LateRelease
{
    /// <summary>The transaction requires that the key's version differs from this one.</summary>
    public const long Version = -1;
}
