namespace Coordination.StateMachine.Mvcc.Index;

/// <summary>A leaf of <see cref="KeyTree"/>: keys in order, each with its newest version as of the leaf's last change.</summary>
internal sealed class KeyTreeLeaf(long epoch) : KeyTreeNode(epoch)
{
    private readonly KeyVersion[] _versions = new KeyVersion[Capacity];

    /// <summary>Gets the newest versions of the keys, in key order.</summary>
    public ReadOnlySpan<KeyVersion> Versions => _versions.AsSpan(0, Count);

    public override byte[] FirstKey => _versions[0].Key;

    /// <summary>Returns the position of the first key that is not less than <paramref name="key"/>.</summary>
    public int LowerBound(ReadOnlySpan<byte> key)
    {
        var low = 0;
        var high = Count;
        while (low < high)
        {
            var middle = (low + high) / 2;
            if (_versions[middle].Key.AsSpan().SequenceCompareTo(key) < 0)
            {
                low = middle + 1;
            }
            else
            {
                high = middle;
            }
        }

        return low;
    }

    /// <summary>Returns whether the key at <paramref name="place"/> is <paramref name="key"/>.</summary>
    public bool Holds(int place, ReadOnlySpan<byte> key) => place < Count && _versions[place].Key.AsSpan().SequenceEqual(key);

    /// <summary>Returns the number of existing keys before <paramref name="place"/>.</summary>
    public long LiveBefore(int place)
    {
        long live = 0;
        for (var i = 0; i < place; i++)
        {
            live += _versions[i].IsTombstone ? 0 : 1;
        }

        return live;
    }

    public void Insert(int place, KeyVersion version)
    {
        Invariant.Check(Count < Capacity, $"A leaf holds {Capacity} keys and cannot take another.");
        Array.Copy(_versions, place, _versions, place + 1, Count - place);
        _versions[place] = version;
        Count++;
        Live += version.IsTombstone ? 0 : 1;
        LiveSince = Math.Max(LiveSince, version.Modified.Main);
    }

    /// <summary>Replaces the newest version of a key that exists before and after. This is the only change that readers can see.</summary>
    public void Link(int place, KeyVersion version)
    {
        Invariant.Check(version.Previous == _versions[place], "A version that does not lead to the one before would hide it from readers.");

        // Writing a reference also publishes the object (.NET memory model, "object assignment").
        _versions[place] = version;
    }

    public void Replace(int place, KeyVersion version)
    {
        Live += (version.IsTombstone ? 0 : 1) - (_versions[place].IsTombstone ? 0 : 1);
        LiveSince = Math.Max(LiveSince, version.Modified.Main);
        _versions[place] = version;
    }

    public void RemoveAt(int place)
    {
        Live -= _versions[place].IsTombstone ? 0 : 1;
        Count--;
        Array.Copy(_versions, place + 1, _versions, place, Count - place);
        _versions[Count] = null!;
    }

    /// <summary>Creates a copy that the writer can change during <paramref name="epoch"/>.</summary>
    public KeyTreeLeaf Copy(long epoch)
    {
        var copy = new KeyTreeLeaf(epoch) { Count = Count, Live = Live, LiveSince = LiveSince };
        Array.Copy(_versions, copy._versions, Count);
        return copy;
    }

    /// <summary>Moves the keys from <paramref name="place"/> on to a new leaf.</summary>
    public KeyTreeLeaf SplitAt(int place)
    {
        var right = new KeyTreeLeaf(Epoch);
        for (var i = place; i < Count; i++)
        {
            right.Insert(right.Count, _versions[i]);
        }

        Live -= right.Live;
        Array.Clear(_versions, place, Count - place);
        Count = place;
        return right;
    }

    /// <summary>Appends all keys of the leaf to the right.</summary>
    public void Append(KeyTreeLeaf right)
    {
        foreach (var version in right.Versions)
        {
            Insert(Count, version);
        }
    }
}
