namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// One version of a key. The newest one is an object in the index, with the earlier versions in a <see cref="VersionPack"/>. Immutable with
/// three exceptions, which readers may see at any time. Compaction removes earlier versions, so readers check the
/// <see cref="CompactionMark"/> after they looked for one. The link to the previous object is cut soon after its successor was published.
/// And the value can be dropped from memory, and come back after it was read from the store (<see cref="ValueCache"/>).
/// </summary>
internal sealed class KeyVersion
{
    /// <summary>The length of a value that is only in the store.</summary>
    private const int UnknownLength = -1;

    private volatile KeyVersion? _previous;
    private volatile VersionPack? _pack;
    private volatile ValueBlock? _block;
    private readonly long _revision;
    private readonly int _change;
    private readonly int _packEnd;
    private readonly int _valueStart;
    private readonly int _valueLength;

    /// <summary>Creates a version. The previous one must have no other successor.</summary>
    public KeyVersion(
        byte[] key, Revision modified, long createRevision, long version, long lease, KeyVersion? previous, ValuePlace value,
        VersionArchive archive)
    {
        Key = key;
        CreateRevision = createRevision;
        Version = version;
        Lease = lease;
        (_revision, _change) = modified;
        (_block, _valueStart, _valueLength) = value;
        _previous = previous;
        if (previous is { HasHistory: true })
        {
            _pack = previous.Pack(archive, _revision);
            _packEnd = _pack.Length;
        }
    }

    /// <summary>Creates a superseded version, whose value is only in the store.</summary>
    private KeyVersion(byte[] key, in PackedVersion packed)
    {
        Key = key;
        CreateRevision = packed.CreateRevision;
        Version = packed.Version;
        Lease = packed.Lease;
        (_revision, _change) = packed.Modified;
        _valueLength = packed.Version == 0 ? 0 : UnknownLength;
    }

    /// <summary>Gets the key. All versions and the index share the array.</summary>
    public byte[] Key { get; }

    /// <summary>Gets the revision of the change that created this version.</summary>
    public Revision Modified => new(_revision, _change);

    /// <summary>Gets the revision of the key's last creation; 0 for a tombstone.</summary>
    public long CreateRevision { get; }

    /// <summary>Gets the number of changes since the creation, which is the first one; 0 for a tombstone.</summary>
    public long Version { get; }

    /// <summary>Gets the lease that the key is attached to; 0 for none.</summary>
    public long Lease { get; }

    /// <summary>Gets a value that indicates whether this change deleted the key.</summary>
    public bool IsTombstone => Version == 0;

    /// <summary>
    /// Gets the previous version while it is an object: at least until the commit after the one that made this version visible. So readers
    /// of the view before find values in memory, and commands find those that are not in the store yet.
    /// </summary>
    public KeyVersion? Previous => _previous;

    /// <summary>Gets the value if it is in memory; null if it must be read from the store.</summary>
    public ReadOnlyMemory<byte>? CachedValue
    {
        get
        {
            if (_valueLength == 0)
            {
                return ReadOnlyMemory<byte>.Empty;
            }

            // An array of the value's length starts with it, wherever the value was in the array of its command.
            if (_block?.Bytes is { } bytes)
            {
                return new ReadOnlyMemory<byte>(bytes, bytes.Length == _valueLength ? 0 : _valueStart, _valueLength);
            }

            // In a conditional expression, null would become an empty value.
            return null;
        }
    }

    /// <summary>Gets the length of the value. It is known for the newest version of a key.</summary>
    public int ValueLength => _valueLength;

    /// <summary>Gets a value that indicates whether a value that was read from the store can stay in memory with this object.</summary>
    public bool CanKeepValue => _valueLength is > 0 and <= ValueCache.ReadBytesMax;

    private PackedVersion Packed => new(Modified, CreateRevision, Version, Lease);

    private bool HasHistory => _pack is not null || _previous is not null;

    /// <summary>Sets the block with the value, which was read from the store. It contains nothing else.</summary>
    public void MoveValue(ValueBlock block)
    {
        Invariant.Check(block.Bytes?.Length == _valueLength, $"The value of revision {Modified} changed its length in the store.");
        _block = block;
    }

    /// <summary>Finds the version that was current at a revision; null if the key did not exist yet.</summary>
    public KeyVersion? At(long revision)
    {
        var version = this;
        while (version._revision > revision)
        {
            if (version._previous is { } previous)
            {
                version = previous;
                continue;
            }

            return version._pack?.Find(revision, version._packEnd) is { } packed ? new KeyVersion(Key, packed) : null;
        }

        return version;
    }

    /// <summary>Finds the same as <see cref="At"/>, without an object.</summary>
    public PackedVersion? FindPacked(long revision)
    {
        if (_revision <= revision)
        {
            return Packed;
        }

        return _pack is { } pack ? pack.Find(revision, _packEnd) : _previous?.FindPacked(revision);
    }

    /// <summary>Cuts the link to the previous object, unless that is the whole history: a pack for it would be larger.</summary>
    public void CutPrevious()
    {
        if (_pack is not null)
        {
            _previous = null;
        }
    }

    /// <summary>
    /// Removes the history if this version was current at a revision. Otherwise, full packs are removed from the archive
    /// (<see cref="VersionArchive.RemoveBefore"/>).
    /// </summary>
    public void RemoveBefore(long revision)
    {
        if (_revision <= revision)
        {
            _previous = null;
            _pack = null;
        }
    }

    /// <summary>Adds this version to the packed ones, because it has a successor now. Returns the pack.</summary>
    private VersionPack Pack(VersionArchive archive, long revision)
    {
        var pack = _pack;
        if (pack is null)
        {
            pack = new VersionPack(archive, _previous!.Packed);
        }
        else
        {
            Invariant.Check(pack.Length == _packEnd, $"Revision {Modified} has more than one successor.");
        }

        return pack.Add(Packed, revision);
    }
}
