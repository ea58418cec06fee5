using Coordination.Api.Admission;
using Coordination.Api.Local;
using Coordination.Client;
using Coordination.Partitioning.Memory;
using Coordination.Recipes;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Discovery;

/// <summary>
/// Keeps a member's copy of the registry within its memory. Any client can write instances of any size, so the copy omits those that do not
/// fit. Large ones get only half of the memory, which keeps room for ordinary ones. For one feed.
/// </summary>
internal sealed partial class RegistryLimit(ClientMemory memory, ILogger logger) : IFeedLimit
{
    /// <summary>The memory of an instance with about 4 KB of metadata.</summary>
    private const int LargeBytesMin = 16 << 10;

    private readonly FeedMemory _copy = new(memory, call: null);
    private long _largeBytes;

    /// <summary>The memory of all instances and of the large ones when the last instance was omitted.</summary>
    private (long All, long Large)? _omittedAt;

    public bool IsComplete => _omittedAt is null;

    public bool NeedsReload => _omittedAt is var (all, large) && (_copy.Bytes < all / 2 || _largeBytes < large / 2);

    public KeyValue? Add(KeyValue key)
    {
        var (large, bytesMax) = (LargeBytesOf(key), _copy.BytesMax);
        if ((large == 0 || _largeBytes + large <= bytesMax / 2) && _copy.TryAdd(key, bytesMax))
        {
            _largeBytes += large;
            return key;
        }

        if (IsComplete)
        {
            LogFull(logger, bytesMax);
        }

        _omittedAt = (_copy.Bytes, _largeBytes);

        // The key stays if possible, because Consul's API compares the number of keys with the store.
        var omitted = key with { Value = InstanceReader.Omitted };
        return LargeBytesOf(omitted) == 0 && _copy.TryAdd(omitted, bytesMax) ? omitted : null;
    }

    public void Remove(KeyValue key)
    {
        _copy.Remove(key);
        _largeBytes -= LargeBytesOf(key);
    }

    public void Clear()
    {
        _copy.Clear();
        (_largeBytes, _omittedAt) = (0, null);
    }

    public void Dispose() => _copy.Dispose();

    private static long LargeBytesOf(KeyValue key) => Cost.OfCopy(key) is >= LargeBytesMin and var bytes ? bytes : 0;

    [LoggerMessage(8401, LogLevel.Error,
        "the registry does not fit into its {Bytes} bytes on this member, so DNS, lists, health checks and Consul's API omit instances. "
        + "Shorten their metadata, or give the member more memory")]
    private static partial void LogFull(ILogger logger, long bytes);
}
