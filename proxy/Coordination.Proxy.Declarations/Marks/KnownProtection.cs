namespace Coordination.Proxy;

/// <summary>The protection marks of all registries. Immutable; an update without a change returns the same object.</summary>
internal sealed class KnownProtection(IReadOnlyList<KnownMark> marks)
{
    public static KnownProtection None { get; } = new([]);

    public IReadOnlyList<KnownMark> Marks => marks;

    public KnownMark Get(string registry, string document) =>
        marks.FirstOrDefault(mark => mark.Registry == registry && mark.Document == document)
        ?? new KnownMark(registry, document, ProtectionMark.None, [], []);

    public KnownProtection With(string registry, string document, Publication publication) =>
        With(Get(registry, document).With(publication));

    /// <summary>Returns a copy with the marks among the keys of a registry.</summary>
    public KnownProtection With(RegistryState registry, string prefix)
    {
        if (registry.Keys is not { } keys)
        {
            return this;
        }

        var start = ProtectionMark.KeyOf(prefix, string.Empty);
        return keys.GetRange(KeyRange.Prefix(start)).Select(key => key.Key.ToString()[start.Length..])
            .Where(static name => !name.Contains('/', StringComparison.Ordinal)).Select(static name => Uri.UnescapeDataString(name))
            .Union(marks.Where(mark => mark.Registry == registry.Name).Select(static mark => mark.Document))
            .Aggregate(this, (all, name) => all.With(all.Get(registry.Name, name).With(keys.Find(ProtectionMark.KeyOf(prefix, name)))));
    }

    private KnownProtection With(KnownMark changed) => marks.Contains(changed)
        ? this
        : new([.. marks.Where(mark => mark.Registry != changed.Registry || mark.Document != changed.Document), changed]);
}
