using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Reports a state that a grain type has in two storages with the same keys. Storages can share a prefix otherwise, and adding their names
/// to the keys would hide existing states. Thread-safe.
/// </summary>
internal sealed partial class SharedStateKeys(ILogger<SharedStateKeys> logger)
{
    /// <summary>Limits the memory if a program makes up names of states.</summary>
    private const int StatesMax = 10_000;

    /// <summary>The first storage of each state; null once it was reported.</summary>
    private readonly ConcurrentDictionary<(ProviderStore, GrainType, string), string?> _storages = new();
    private int _count;

    public void OnRead(string storage, ProviderStore keys, GrainType type, string state)
    {
        var key = (keys, type, state);
        if (Volatile.Read(ref _count) < StatesMax && !_storages.ContainsKey(key) && _storages.TryAdd(key, storage))
        {
            Interlocked.Increment(ref _count);
        }
        else if (_storages.GetValueOrDefault(key) is { } first && first != storage && _storages.TryUpdate(key, null, first))
        {
            LogShared(logger, first, storage, state, type);
        }
    }

    [LoggerMessage(45, LogLevel.Error,
        "the grain storages '{First}' and '{Second}' overwrite each other's state '{State}' of {GrainType}; give one another Prefix")]
    private static partial void LogShared(ILogger logger, string first, string second, string state, GrainType grainType);
}
