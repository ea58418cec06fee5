namespace Coordination.StateMachine.Mvcc;

/// <summary>What the index knows about a key. The default value stands for a key that does not exist.</summary>
/// <param name="CreateRevision">The revision of the key's last creation.</param>
/// <param name="ModRevision">The revision of the last change.</param>
/// <param name="Lease">The lease that the key is attached to; 0 for none.</param>
public readonly record struct KeyState(long CreateRevision, long ModRevision, long Lease)
{
    /// <summary>Gets a value that indicates whether the key exists.</summary>
    public bool Exists => CreateRevision != 0;

    internal static KeyState Of(KeyVersion? version) =>
        version is { IsTombstone: false } ? new(version.CreateRevision, version.Modified.Main, version.Lease) : default;
}
