using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.StateMachine.Mvcc;

/// <summary>Reads the index of a view, and never the store. The caller checks that the partition owns the keys.</summary>
public readonly struct KeyStates(StoreView view)
{
    /// <summary>Returns the state of a key.</summary>
    public KeyState Get(ReadOnlySpan<byte> key) => KeyState.Of(view.Index.Find(key)?.At(view.Revision));

    /// <summary>Returns the number of existing keys in a range, without a scan.</summary>
    public long Count(KeyRange range) => view.Index.CountLive(range);

    /// <summary>Returns the existing keys of a range. The time does not depend on the number of deleted ones.</summary>
    public IEnumerable<(byte[] Key, KeyState State)> List(KeyRange range)
    {
        var revision = view.Revision;
        return view.Index.ListLive(range).Select(newest => (newest.Key, KeyState.Of(newest.At(revision))));
    }
}
