using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>
/// A declared state that has the key of an earlier one, and reports when the grain looks at it. A read of the storage does not show that:
/// Orleans reads all declared states at an activation, and none after a migration.
/// </summary>
internal sealed class ObservedState<T>(IPersistentState<T> state, StateUse use) : IPersistentState<T>
{
    public T State { get => Observe().State; set => state.State = value; }

    public string? Etag => Observe().Etag;

    public bool RecordExists => Observe().RecordExists;

    public Task ReadStateAsync() => state.ReadStateAsync();

    public Task ReadStateAsync(CancellationToken cancellationToken) => state.ReadStateAsync(cancellationToken);

    public Task WriteStateAsync() => state.WriteStateAsync();

    public Task WriteStateAsync(CancellationToken cancellationToken) => state.WriteStateAsync(cancellationToken);

    public Task ClearStateAsync() => state.ClearStateAsync();

    public Task ClearStateAsync(CancellationToken cancellationToken) => state.ClearStateAsync(cancellationToken);

    private IPersistentState<T> Observe()
    {
        if (state.Etag is not null)
        {
            use.MarkSeen();
        }

        return state;
    }
}
