using System.Collections;
using Coordination.StateMachine.Mvcc;

namespace Coordination.StateMachine.Store;

/// <summary>
/// The changes of keys for the next commit. One command can delete all keys of a partition, so the list only refers to the versions in the
/// index. A copy of each would take almost as much memory as the version.
/// </summary>
internal sealed class VersionList : IReadOnlyList<StoredVersion>
{
    private readonly List<StoredVersion> _copied = [];
    private readonly List<KeyVersion> _indexed = [];

    /// <inheritdoc/>
    public int Count => _copied.Count + _indexed.Count;

    /// <inheritdoc/>
    public StoredVersion this[int index] => index < _copied.Count ? _copied[index] : Describe(_indexed[index - _copied.Count]);

    /// <summary>Adds a change that is in no index, for a store that is filled without a state machine.</summary>
    public void Add(in StoredVersion version)
    {
        Invariant.Check(_indexed.Count == 0, $"Revision {version.Revision} follows changes of a state machine.");
        _copied.Add(version);
    }

    /// <summary>Adds a new version. Its value stays in memory until the commit.</summary>
    public void Add(KeyVersion version) => _indexed.Add(version);

    public void Clear()
    {
        _copied.Clear();
        _indexed.ClearAndShrink();
    }

    /// <inheritdoc/>
    public IEnumerator<StoredVersion> GetEnumerator() => _copied.Concat(_indexed.Select(Describe)).GetEnumerator();

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    private static StoredVersion Describe(KeyVersion version)
    {
        var value = version.CachedValue;
        Invariant.Check(value is not null, $"The value of revision {version.Modified} was dropped before its commit.");
        return new StoredVersion(version.Modified, version.Key, value.Value, version.CreateRevision, version.Version, version.Lease);
    }
}
