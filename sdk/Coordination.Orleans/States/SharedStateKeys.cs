using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// Finds the storages of a silo that have the same keys. They can share them while each state of a grain is in only one of them, and
/// adding their names to the keys would hide existing states. Thread-safe.
/// </summary>
internal sealed class SharedStateKeys
{
    private readonly Lock _lock = new();
    private readonly List<ProviderStore> _storages = [];
    private readonly Dictionary<GrainType, StateUse.Uses> _outside = [];

    /// <summary>Returns a number that is equal for storages with the same keys, also if each has its own client.</summary>
    public int Add(ProviderStore keys)
    {
        lock (_lock)
        {
            _storages.Add(keys);
            return _storages.FindIndex(other => AreSame(other, keys));
        }
    }

    /// <summary>
    /// Returns the use of a state from outside its grain, as by a migration job. It is kept for each grain type, which bounds its memory.
    /// </summary>
    public StateUse UseFromOutside(GrainType type, string storage, (int Keys, string Name) state)
    {
        lock (_lock)
        {
            return StateUse.Of(_outside.TryGetValue(type, out var uses) ? uses : _outside[type] = [], storage, state);
        }
    }

    private static bool AreSame(ProviderStore one, ProviderStore other) =>
        $"{one.Client.Root.Prefix}{one.Prefix}" == $"{other.Client.Root.Prefix}{other.Prefix}"
        && one.Client.Endpoints.Intersect(other.Client.Endpoints).Any();
}
