namespace Coordination.StateMachine.Mvcc;

/// <summary>
/// One version of a key. The newest one is an object in the index, with the earlier versions in a <see cref="VersionPack"/>. Immutable with
/// three exceptions, which readers may see at any time. Compaction removes earlier versions, so readers check the
/// <see cref="CompactionMark"/> after they looked for one. The link to the previous object is cut soon after its successor was published.
/// And the value can be dropped from memory, and come back after it was read from the store (<see cref="ValueCache"/>).
/// </summary>
/// <remarks>
/// A tombstone does not need most fields. If the deleted version was the only one, the tombstone keeps that version in them, so that the
/// link can be cut. A deleted key then takes no more memory than an existing one, which matters when one command deletes all keys.
/// </remarks>
internal sealed class KeyVersion
{
    /// <summary>The length of a value that is only in the store.</summary>
    private const int UnknownLength = -1;

    private volatile KeyVersion? _previous;
    private volatile VersionPack? _pack;
    private volatile ValueBlock? _block;
    private readonly long _revision;
    private readonly long _createRevision;

    /// <summary>The version, or for a tombstone that contains the deleted version, the negated number of that one.</summary>
    private readonly long _version;
    private readonly long _lease;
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
        (_createRevision, _version, _lease) = (createRevision, version, lease);
        (_revision, _change) = modified;
        (_block, _valueStart, _valueLength) = value;
        _previous = previous;
        if (previous is { HasHistory: true })
        {
            _pack = previous.Pack(archive, _revision);
            _packEnd = _pack.Length;
        }
        else if (version == 0 && previous is { IsTombstone: false })
        {
            (_createRevision, _version, _lease) = (previous._createRevision, -previous._version, previous._lease);
            (_valueStart, _valueLength, _packEnd) = ((int)(previous._revision >> 32), (int)previous._revision, previous._change);
        }
    }

    /// <summary>Creates a superseded version, whose value is only in the store.</summary>
    private KeyVersion(byte[] key, in PackedVersion packed)
    {
        Key = key;
        (_createRevision, _version, _lease) = (packed.CreateRevision, packed.Version, packed.Lease);
        (_revision, _change) = packed.Modified;
        _valueLength = packed.Version == 0 ? 0 : UnknownLength;
    }

    /// <summary>Gets the key. All versions and the index share the array.</summary>
    public byte[] Key { get; }

    /// <summary>Gets the revision of the change that created this version.</summary>
    public Revision Modified => new(_revision, _change);

    /// <summary>Gets the revision of the key's last creation; 0 for a tombstone.</summary>
    public long CreateRevision => IsTombstone ? 0 : _createRevision;

    /// <summary>Gets the number of changes since the creation, which is the first one; 0 for a tombstone.</summary>
    public long Version => IsTombstone ? 0 : _version;

    /// <summary>Gets the lease that the key is attached to; 0 for none.</summary>
    public long Lease => IsTombstone ? 0 : _lease;

    /// <summary>Gets a value that indicates whether this change deleted the key.</summary>
    public bool IsTombstone => _version <= 0;

    /// <summary>
    /// Gets the previous version while it is an object: until its commit, and usually until the next one. So commands find the values that
    /// are not in the store yet, and readers of the view before find them in memory.
    /// </summary>
    public KeyVersion? Previous => _previous;

    /// <summary>Gets the value if it is in memory; null if it must be read from the store.</summary>
    public ReadOnlyMemory<byte>? CachedValue
    {
        get
        {
            if (ValueLength == 0)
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
    public int ValueLength => IsTombstone ? 0 : _valueLength;

    /// <summary>Gets a value that indicates whether a value that was read from the store can stay in memory with this object.</summary>
    public bool CanKeepValue => ValueLength is > 0 and <= ValueCache.ReadBytesMax;

    /// <summary>Gets a value that indicates whether <see cref="CutPrevious"/> releases an object.</summary>
    public bool CanCutPrevious => _previous is not null && (_pack is not null || _version < 0);

    private PackedVersion Packed => new(Modified, CreateRevision, Version, Lease);

    /// <summary>Gets the version that this tombstone has deleted, if it contains that.</summary>
    private PackedVersion? Deleted => _version < 0
        ? new PackedVersion(new Revision(((long)_valueStart << 32) | (uint)_valueLength, _packEnd), _createRevision, -_version, _lease)
        : null;

    private bool HasHistory => _pack is not null || _previous is not null || _version < 0;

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

            var earlier = version._pack is { } pack ? pack.Find(revision, version._packEnd) : version.FindDeleted(revision);
            return earlier is { } packed ? new KeyVersion(Key, packed) : null;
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

        return _pack is { } pack ? pack.Find(revision, _packEnd) : FindDeleted(revision) ?? _previous?.FindPacked(revision);
    }

    /// <summary>Cuts the link to the previous object, unless that is the whole history: a pack for it would be larger.</summary>
    public void CutPrevious()
    {
        if (CanCutPrevious)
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

    private PackedVersion? FindDeleted(long revision) => Deleted is { } deleted && deleted.Modified.Main <= revision ? deleted : null;

    /// <summary>Adds this version to the packed ones, because it has a successor now. Returns the pack.</summary>
    private VersionPack Pack(VersionArchive archive, long revision)
    {
        var pack = _pack;
        if (pack is null)
        {
            pack = new VersionPack(archive, Deleted ?? _previous!.Packed);
        }
        else
        {
            Invariant.Check(pack.Length == _packEnd, $"Revision {Modified} has more than one successor.");
        }

        return pack.Add(Packed, revision);
    }
}
