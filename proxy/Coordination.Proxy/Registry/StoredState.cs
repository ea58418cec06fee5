using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>The content of the state file: all input of the planner.</summary>
/// <param name="Instances">All instances, sorted.</param>
/// <param name="Document">The configuration document; null for none.</param>
/// <param name="Registries">The identities of the stores; null in files of older versions of the proxy.</param>
/// <param name="Rollouts">The splits of rollouts; null for none.</param>
/// <param name="Marks">The protection marks; null for none.</param>
/// <param name="Owners">The applications; null for none.</param>
/// <param name="IsDocumentDenied">Whether the proxy could no longer read the document.</param>
/// <param name="Stopped">The expected services without instances; null for none.</param>
internal sealed record StoredState(
    IReadOnlyList<StoredInstance> Instances, StoredDocument? Document, IReadOnlyList<StoredRegistry>? Registries = null,
    IReadOnlyList<RolloutSplit>? Rollouts = null, IReadOnlyList<KnownMark>? Marks = null, IReadOnlyList<KnownOwner>? Owners = null,
    bool IsDocumentDenied = false, Dictionary<string, ExpectedService>? Stopped = null)
{
    public static StoredState Of(RegistrySnapshot snapshot) => new(
        [.. snapshot.Services.Values.SelectMany(instances => instances.Values).Select(StoredInstance.Of)], snapshot.Document,
        [.. snapshot.Registries.Values.Select(StoredRegistry.Of).OfType<StoredRegistry>()],
        snapshot.Rollouts.IsEmpty ? null : [.. snapshot.Rollouts.Values],
        snapshot.Protection.Marks.Count == 0 ? null : snapshot.Protection.Marks,
        snapshot.Owners.All.Count == 0 ? null : snapshot.Owners.All, snapshot.IsDocumentDenied,
        snapshot.RemovedServices.Where(static one => one.Value.IsExpected)
            .ToDictionary(static one => one.Key, static one => one.Value.ToRecord()) is { Count: > 0 } stopped ? stopped : null);

    public RegistrySnapshot ToSnapshot() =>
        RegistrySnapshot.Empty.WithInstances(Instances.Select(instance => instance.ToInstance())).WithRollouts(Rollouts ?? []) with
        {
            Document = Document,
            RemovedServices = RegistrySnapshot.Empty.RemovedServices.SetItems(
                (Stopped ?? []).Select(static one => KeyValuePair.Create(one.Key, RemovedService.Of(one.Key, one.Value)))),
            IsDocumentDenied = IsDocumentDenied,
            Protection = Marks is null ? KnownProtection.None : new(Marks),
            Owners = Owners is null ? KnownOwners.None : new(Owners),
            Registries = (Registries ?? []).ToDictionary(registry => registry.Name, registry => registry.ToStatus()),
        };
}

/// <summary>The identity of a registry's store.</summary>
/// <param name="Name">The registry's name; empty for the first one.</param>
/// <param name="ClusterId">The cluster's id.</param>
/// <param name="Revision">The highest known revision.</param>
/// <param name="KeepsUntil">Until when lost instances are kept; null if none were lost.</param>
/// <param name="IsDrained">Whether its site is drained.</param>
/// <param name="StaleSince">Since when the registry of another site has not responded; null if it responds.</param>
/// <param name="Term">The cluster's term, which reveals a restore; 0 in files of older versions of the proxy.</param>
/// <param name="Kept">The service and id of each lost instance; null if any can be lost, as in files of older versions.</param>
internal sealed record StoredRegistry(
    string Name, ulong ClusterId, long Revision, DateTimeOffset? KeepsUntil, bool IsDrained = false, DateTimeOffset? StaleSince = null,
    ulong Term = 0, IReadOnlyList<StoredName>? Kept = null)
{
    public static StoredRegistry? Of(RegistryState status) => status.Store is { } store
        ? new StoredRegistry(
            status.Name, store.ClusterId, store.Revision, status.KeepsUntil, status.IsDrained, status.StaleSince, store.Term,
            status is { KeepsUntil: not null, IsLossUnread: false }
                ? [.. status.Kept.Select(static one => new StoredName(one.Service, one.Id))]
                : null)
        : null;

    public RegistryState ToStatus() => new(Name)
    {
        Store = new StoreIdentity(ClusterId, Revision) { Term = Term },
        KeepsUntil = KeepsUntil,
        Kept = [.. (Kept ?? []).Select(static one => (one.Service, one.Id))],
        IsLossUnread = KeepsUntil is not null && Kept is null,
        IsDrained = IsDrained,
        StaleSince = StaleSince,
    };
}

/// <summary>The name of an instance.</summary>
internal sealed record StoredName(string Service, string Id);

/// <summary>The JSON format of the state file. Unknown members are ignored, so older and newer versions of the proxy can read it.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingDefault)]
[JsonSerializable(typeof(StoredState))]
internal sealed partial class StateJson : JsonSerializerContext;
