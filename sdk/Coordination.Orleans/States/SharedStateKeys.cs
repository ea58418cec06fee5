using System.Collections.Concurrent;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Stops a grain from overwriting its own state through a second storage with the same keys. Storages can share a prefix otherwise, and
/// adding their names to the keys would hide existing states. Thread-safe.
/// </summary>
internal sealed class SharedStateKeys(IGrainContextAccessor grains)
{
    private readonly ConcurrentDictionary<ProviderStore, int> _storages = new();

    public void AddStorage(ProviderStore keys) => _storages.AddOrUpdate(keys, 1, static (_, count) => count + 1);

    /// <summary>Records that the current activation uses a state. Only the storage that uses it first may change it.</summary>
    /// <exception cref="OrleansException">Another storage has the state.</exception>
    public void Check(string storage, ProviderStore keys, GrainId grain, string state, bool isChange)
    {
        if (_storages[keys] == 1 || grains.GrainContext is not { } activation || activation.GrainId != grain)
        {
            return;
        }

        if (activation.GetComponent(typeof(Owners)) is not Owners owners)
        {
            activation.SetComponent(owners = []);
        }

        if (!owners.TryAdd((keys, state), storage) && isChange && owners[(keys, state)] != storage)
        {
            throw new OrleansException(
                $"The storage '{storage}' would overwrite the state '{state}' that grain {grain} has in '{owners[(keys, state)]}'. "
                + "Give one storage another Prefix, or one state another name.");
        }
    }

    private sealed class Owners : Dictionary<(ProviderStore Keys, string State), string>;
}
