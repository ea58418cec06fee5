namespace Coordination.StateMachine.Mvcc;

/// <summary>A reference to a version whose value may be only in the store.</summary>
public readonly struct KeyVersionRef
{
    internal KeyVersionRef(KeyVersion? version) => Version = version;

    /// <summary>Gets a value that indicates whether the reference is not empty.</summary>
    public bool Exists => Version is not null;

    /// <summary>Gets the revisions and the lease of the version.</summary>
    public KeyState State => KeyState.Of(Version);

    internal KeyVersion? Version { get; }
}
