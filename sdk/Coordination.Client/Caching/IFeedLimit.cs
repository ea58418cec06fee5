namespace Coordination.Client;

/// <summary>Limits the memory of the keys that one <see cref="PrefixFeed"/> keeps. Only that feed calls it.</summary>
internal interface IFeedLimit : IDisposable
{
    /// <summary>Gets a value that indicates whether all keys since the last <see cref="Clear"/> were kept unchanged.</summary>
    bool IsComplete { get; }

    /// <summary>Gets a value that indicates whether the keys should be read again, because there is room for omitted ones.</summary>
    bool NeedsReload { get; }

    /// <summary>Counts a key. Returns what the feed keeps: the key, a smaller replacement, or null.</summary>
    /// <exception cref="RequestRefusedException">There is no room, and the feed must end.</exception>
    KeyValue? Add(KeyValue key);

    /// <summary>Releases a key that <see cref="Add"/> has returned.</summary>
    void Remove(KeyValue key);

    /// <summary>Releases all keys.</summary>
    void Clear();
}
