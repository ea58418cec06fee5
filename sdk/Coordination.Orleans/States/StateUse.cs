using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// One activation's use of a state through one storage. If several storages have the same key, these rules keep the only copy:
/// <list type="number">
/// <item>Only the storage that the activation uses first may change the state.</item>
/// <item>No storage may change it after the grain has seen it in a later one, because the grain then assumes a second copy.</item>
/// <item>No storage may clear it, because an earlier activation can have seen it in a later one.</item>
/// </list>
/// </summary>
internal sealed class StateUse
{
    private readonly string _storage;
    private readonly string _state;
    private readonly StateUse _first;
    private StateUse? _next;
    private volatile string? _alsoSeenIn;

    private StateUse(string storage, string state, StateUse? first) => (_storage, _state, _first) = (storage, state, first ?? this);

    public bool IsFirst => _first == this;

    /// <summary>Gets or sets a value that indicates whether an <see cref="ObservedState{T}"/> reports what the grain sees.</summary>
    public bool IsObserved { get; set; }

    /// <summary>Returns the use, and records it if it is new. Call it on the scheduler of the activation.</summary>
    /// <param name="activation">The activation.</param>
    /// <param name="storage">The name of the storage.</param>
    /// <param name="state">The storage's number from <see cref="SharedStateKeys"/>, and the name of the state.</param>
    public static StateUse Of(IGrainContext activation, string storage, (int Keys, string Name) state)
    {
        if (activation.GetComponent(typeof(Uses)) is not Uses uses)
        {
            activation.SetComponent(uses = []);
        }

        return Of(uses, storage, state);
    }

    /// <summary>Returns the use among those of one caller, and records it if it is new.</summary>
    public static StateUse Of(Uses uses, string storage, (int Keys, string Name) state)
    {
        if (!uses.TryGetValue(state, out var first))
        {
            return uses[state] = new StateUse(storage, state.Name, first: null);
        }

        var use = first;
        while (use._storage != storage)
        {
            use = use._next ??= new StateUse(storage, state.Name, first);
        }

        return use;
    }

    /// <summary>Records that the grain has seen an existing state in this storage.</summary>
    public void MarkSeen()
    {
        if (!IsFirst)
        {
            _first._alsoSeenIn = _storage;
        }
    }

    /// <exception cref="OrleansException">The change could destroy the only copy.</exception>
    public void CheckChange(GrainId grain, bool isClear = false)
    {
        if ((IsFirst ? _alsoSeenIn ?? (isClear ? _next?._storage : null) : _storage) is { } second)
        {
            throw new OrleansException(
                $"The state '{_state}' of grain {grain} was not changed: the storages '{_first._storage}' and '{second}' keep it in the "
                + "same key, so it has only one copy. Give the state another name in the storage that should start empty.");
        }
    }

    internal sealed class Uses : Dictionary<(int Keys, string Name), StateUse>;
}
