using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>Everything in the store that a proxy routes by, at one moment. Immutable.</summary>
/// <param name="Name">The name of the document.</param>
/// <param name="Registry">The registry.</param>
/// <param name="Publication">The state of the document.</param>
/// <param name="Document">The version in force, which is an earlier one if the newest is rejected; null for none.</param>
/// <param name="Protection">What this and other documents protect.</param>
/// <param name="Rollouts">The splits of the rollouts.</param>
internal sealed record RoutingSources(
    string Name, RegistryState Registry, Publication Publication, StoredDocument? Document, KnownProtection Protection,
    IReadOnlyList<RolloutSplit> Rollouts)
{
    /// <summary>Gets a value that indicates whether the rollouts are unknown, because the user may not read them.</summary>
    public bool LacksRollouts { get; init; }

    public KnownOwners Owners { get; init; } = KnownOwners.None;

    /// <summary>Gets the reports of the running proxies; empty if the user may not read them.</summary>
    public IReadOnlyList<ProxyReport> Reports { get; init; } = [];

    /// <summary>Gets the expected services without instances; empty if the user may not read them.</summary>
    public IReadOnlyList<(string Name, ExpectedService Record)> Stopped { get; init; } = [];

    /// <summary>Reads what a proxy would read at its start.</summary>
    /// <exception cref="CoordinationException">The registry or the document cannot be read.</exception>
    public static async Task<RoutingSources> ReadAsync(CoordinationNamespace root, string name, CancellationToken cancellationToken)
    {
        const string Prefix = ServiceRegistry.PrefixDefault;
        var registry = await RegistryFollower.ReadOnceAsync(root, Prefix, cancellationToken);
        var publication = await ReadDocumentAsync(name);
        var protection = KnownProtection.None.With(registry, Prefix).With(string.Empty, name, publication);
        if (name != ProxyDocument.NameDefault && await UnlessDeniedAsync(ReadDocumentAsync(ProxyDocument.NameDefault)) is { } usual)
        {
            protection = protection.With(string.Empty, ProxyDocument.NameDefault, usual);
        }

        var rollouts = await UnlessDeniedAsync(ReadRolloutsAsync());
        var reports = await UnlessDeniedAsync(ReadPrefixAsync(ProxyReport.PrefixOf(Prefix)));
        var stopped = await UnlessDeniedAsync(ReadPrefixAsync(ExpectedKeys.Default.Services));
        return new(name, registry, publication, publication.Accepted ?? publication.InForce, protection, rollouts ?? [])
        {
            LacksRollouts = rollouts is null,
            Reports = [.. (reports ?? []).Select(static key => ProxyReport.Find(key.Value.Bytes.ToArray())).OfType<ProxyReport>()],
            Stopped =
            [
                .. from key in stopped ?? []
                   let record = ExpectedService.Find(key.Value.Bytes.Span)
                   where record is not null
                   select (key.Key.ToString()[ExpectedKeys.Default.Services.Length..], record),
            ],
            Owners = KnownOwners.None.With(registry, Prefix),
        };

        async Task<Publication> ReadDocumentAsync(string wanted) => await Publication.ReadAsync(
            root, await NamedConfiguration.FollowAsync(root, wanted, cancellationToken).FirstAsync(cancellationToken), cancellationToken);

        async Task<List<RolloutSplit>> ReadRolloutsAsync() =>
            RolloutSplit.FindAll(RolloutKeys.Default.Prefix, await ReadPrefixAsync(RolloutKeys.Default.Prefix));

        async Task<IReadOnlyList<KeyValue>> ReadPrefixAsync(string prefix) =>
            (await root.KeyValues.GetRangeAsync(KeyRange.Prefix(prefix), cancellationToken: cancellationToken)).KeyValues;
    }

    /// <summary>Returns the sources as they would be after a version was published.</summary>
    public RoutingSources WithVersion(Value content)
    {
        var found = Publication.Found;
        var revision = Math.Max(found.Revision, Registry.Keys?.Revision ?? 0) + 1;
        var next = Publication.Of(new NamedVersion(NamedConfiguration.Prefix + Name, new ConfigurationVersion(found.Last + 1, content))
        {
            Revision = revision,
            CreateRevision = found.CreateRevision == 0 ? revision : found.CreateRevision,
            Last = found.Last + 1,
        });
        var document = next.Accepted ?? Document;

        // A change of its service's split ends a rollout.
        var before = ServiceSplits.None.With(ProxyDocument.ReadInForce(Document).GetSplits(), []);
        var after = before.With(ProxyDocument.ReadInForce(document).GetSplits(), []);
        return this with
        {
            Publication = next,
            Document = document,
            Protection = Protection.With(string.Empty, Name, next),
            Rollouts = [.. Rollouts.Where(rollout => before.Find(rollout.Service) == after.Find(rollout.Service))],
        };
    }

    private static async Task<T?> UnlessDeniedAsync<T>(Task<T> read)
        where T : class
    {
        try
        {
            return await read;
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            return null;
        }
    }
}
