using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>What a proxy knows about the services that one document protects. It outlasts a data loss of the store. Immutable.</summary>
/// <param name="Registry">The name of the registry.</param>
/// <param name="Document">The name of the document.</param>
/// <param name="Stored">The mark in the registry.</param>
/// <param name="Lost">The paths of a mark that was deleted, or replaced by an older one.</param>
/// <param name="Derived">The paths that follow from the document itself, if the proxy reads it.</param>
/// <param name="KeyRevision">The revision of the mark's key; 0 if it does not exist.</param>
internal sealed record KnownMark(
    string Registry, string Document, ProtectionMark Stored, IReadOnlyList<ProtectedPath> Lost, IReadOnlyList<ProtectedPath> Derived,
    long KeyRevision = 0)
{
    /// <summary>Gets the state of the document; null if the proxy has not read it.</summary>
    [JsonIgnore]
    public Publication? Publication { get; init; }

    /// <summary>Gets the revision of the document that <see cref="Derived"/> includes; null for none.</summary>
    public long? DerivedRevision { get; init; }

    /// <summary>Returns the paths of the mark that <see cref="Derived"/> does not account for.</summary>
    public IEnumerable<ProtectedPath> GetNewer() => Stored.Paths.Concat(Lost).Where(path => path.Revision > (DerivedRevision ?? -1));

    /// <summary>Returns whether the registry has what follows from the document.</summary>
    public bool IsStored() => Derived.Where(static path => !path.Uncertain).ToHashSet().SetEquals(Stored.Paths);

    public KnownMark With(Publication publication) => this with
    {
        Publication = publication,
        DerivedRevision = publication.Found.Revision,

        // A newer mark only means that the watch of the document is behind.
        Derived = publication.Apply(Derived.Concat(Stored.Revision <= publication.Found.Revision ? Stored.Paths : [])),
    };

    public KnownMark With(KeyValue? key)
    {
        if ((key?.ModRevision ?? 0) == KeyRevision)
        {
            return this;
        }

        // A reset that a restore brings back says nothing about the paths that were protected after it.
        var mark = ProtectionMark.Read(key);
        mark = mark.Revision is null && key!.ModRevision < KeyRevision ? ProtectionMark.None : mark;

        // The writer of a later mark may never have known the lost paths, so it must have declared their services.
        var lost = mark == ProtectionMark.None || mark.Revision < Stored.Revision ? Lost.Union(Stored.Paths)
            : mark.Revision is null ? []
            : Lost.Where(path => mark.Declared?.Contains(path.Service, StringComparer.OrdinalIgnoreCase) != true);
        var next = this with { Stored = mark, KeyRevision = key?.ModRevision ?? 0, Lost = [.. lost] };

        // An operator has reset the mark, or it is newer than the document that this proxy last read.
        if (mark.Revision is null || (Publication is null && mark.Revision > DerivedRevision))
        {
            next = next with { Derived = [], DerivedRevision = null };
        }

        return Publication is null ? next : next.With(Publication);
    }
}
