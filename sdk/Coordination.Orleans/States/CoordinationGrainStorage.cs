using System.Diagnostics;
using Orleans;
using Orleans.Runtime;
using Orleans.Serialization.Serializers;
using Orleans.Storage;

namespace Coordination.Orleans;

/// <summary>
/// Stores each state of a grain in one key. The ETag has the revision of the last write, so a second activation of the grain cannot
/// overwrite what it has not read. Thread-safe.
/// </summary>
internal sealed class CoordinationGrainStorage(
    StateStore store, IGrainStorageSerializer serializer, IActivatorProvider activators, IGrainContextAccessor grains, TimeSpan spaceWait)
    : IGrainStorage
{
    private static readonly TimeSpan SpacePause = TimeSpan.FromMilliseconds(500);

    /// <summary>Gets the function that returns an activation's use of a named state; null if the silo has no other storage.</summary>
    public Func<IGrainContext, string, StateUse>? GetUse { get; init; }

    /// <summary>Gets the same function for callers outside of the grain.</summary>
    public Func<GrainType, string, StateUse>? GetOutsideUse { get; init; }

    /// <inheritdoc/>
    public Task ReadStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ReadStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    public Task WriteStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        WriteStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    public Task ClearStateAsync<T>(string stateName, GrainId grainId, IGrainState<T> grainState) =>
        ClearStateAsync(stateName, grainId, grainState, CancellationToken.None);

    /// <inheritdoc/>
    public async Task ReadStateAsync<T>(
        string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        var use = UseOf(grainId, stateName);
        if (await store.FindAsync(grainId, stateName, cancellationToken).ConfigureAwait(false) is not var (value, version))
        {
            Reset(grainState);
            return;
        }

        if (use is { IsObserved: false })
        {
            use.MarkSeen();
        }

        grainState.State = serializer.Deserialize<T>(new BinaryData(value.Bytes));
        grainState.ETag = version.ToString();
        grainState.RecordExists = true;
    }

    /// <inheritdoc/>
    /// <exception cref="InconsistentStateException">The state was changed since it was read.</exception>
    /// <exception cref="OrleansException">The store refused the state, usually because it is too large.</exception>
    public async Task WriteStateAsync<T>(
        string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        UseOf(grainId, stateName)?.CheckChange(grainId);
        var value = serializer.Serialize(grainState.State).ToMemory();
        var version = VersionOf(stateName, grainId, grainState);
        try
        {
            var written = await TryWriteAsync(grainId, stateName, value, version, cancellationToken).ConfigureAwait(false);
            grainState.ETag = written?.ToString() ?? throw Changed(stateName, grainId, grainState.ETag);
            grainState.RecordExists = true;
        }
        catch (RequestRefusedException refusal) when (
            refusal.Error == CoordinationError.InvalidRequest && !refusal.Message.Contains("disk is full", StringComparison.Ordinal))
        {
            throw new OrleansException(
                $"The state '{stateName}' of grain {grainId} has {value.Length} bytes, and the store refused it: {refusal.Message}. "
                + "Split the state into several grains, or raise --max-request-bytes of the store (1.5 MiB by default).",
                refusal);
        }
    }

    /// <inheritdoc/>
    /// <remarks>Deletes the key.</remarks>
    /// <exception cref="InconsistentStateException">The state was changed since it was read.</exception>
    public async Task ClearStateAsync<T>(
        string stateName, GrainId grainId, IGrainState<T> grainState, CancellationToken cancellationToken)
    {
        UseOf(grainId, stateName)?.CheckChange(grainId, isClear: grainState.ETag is not null);
        var version = VersionOf(stateName, grainId, grainState);
        if (!await store.TryClearAsync(grainId, stateName, version, cancellationToken).ConfigureAwait(false))
        {
            throw Changed(stateName, grainId, grainState.ETag);
        }

        Reset(grainState);
    }

    private static StateVersion VersionOf<T>(string stateName, GrainId grain, IGrainState<T> state) =>
        StateVersion.Parse(state.ETag) ?? throw Changed(stateName, grain, state.ETag);

    private static InconsistentStateException Changed(string stateName, GrainId grain, string? etag) => new(
        $"The state '{stateName}' of grain {grain} was changed since this activation read it.", storedEtag: "unknown",
        currentEtag: etag ?? "none");

    private StateUse? UseOf(GrainId grain, string stateName) =>
        grains.GrainContext is { } activation && activation.GrainId == grain
            ? GetUse?.Invoke(activation, stateName)
            : GetOutsideUse?.Invoke(grain.Type, stateName);

    /// <summary>Repeats a write while the store is full, because it may only need some seconds to compact its history.</summary>
    private async Task<StateVersion?> TryWriteAsync(
        GrainId grain, string stateName, Value value, StateVersion version, CancellationToken cancellationToken)
    {
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                return await store.TryWriteAsync(grain, stateName, value, version, cancellationToken).ConfigureAwait(false);
            }
            catch (RequestRefusedException refusal) when (
                refusal.Error == CoordinationError.QuotaExceeded && Stopwatch.GetElapsedTime(began) < spaceWait)
            {
                await Task.Delay(Backoff.Spread(SpacePause), cancellationToken).ConfigureAwait(false);
            }
        }
    }

    private void Reset<T>(IGrainState<T> state)
    {
        state.State = activators.GetActivator<T>().Create();
        state.ETag = null;
        state.RecordExists = false;
    }
}
