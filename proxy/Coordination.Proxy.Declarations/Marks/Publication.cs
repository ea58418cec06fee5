using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// A state of a configuration document in the store, and its effect on protection. Only a later, accepted version that declares the access
/// of a path changes or ends its protection. An omission, a deletion, a restore and a rejected version do not. Immutable.
/// </summary>
/// <param name="Found">The state.</param>
/// <param name="Document">The parsed version, also if it is rejected; empty if there is none.</param>
/// <param name="Accepted">The version; null if it is missing or rejected.</param>
internal sealed record Publication(NamedVersion Found, ProxyDocument Document, StoredDocument? Accepted)
{
    /// <summary>Gets the version that stays in force because this one is rejected; otherwise null.</summary>
    public StoredDocument? InForce { get; init; }

    /// <summary>Gets a value that indicates whether the store's history confirms <see cref="InForce"/>.</summary>
    public bool IsHistoryKnown { get; init; }

    private long ReplacedRevision => Found.IsAtOldPlace ? 0 : Found.OldPlaceRevision;

    /// <summary>Parses a state for a reader that knows no earlier version.</summary>
    public static Task<Publication> ReadAsync(CoordinationNamespace root, NamedVersion found, CancellationToken cancellationToken) =>
        ReadAsync(root, found, before: null, seenRevision: null, cancellationToken);

    /// <summary>Parses a state. For a rejected version, it finds the previous one, which the reader may have missed.</summary>
    /// <param name="root">The namespace of the document.</param>
    /// <param name="found">The state.</param>
    /// <param name="before">The version that the reader has used so far, in case the history is compacted.</param>
    /// <param name="seenRevision">The revision of the last state that it has seen.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    public static async Task<Publication> ReadAsync(
        CoordinationNamespace root, NamedVersion found, StoredDocument? before, long? seenRevision, CancellationToken cancellationToken)
    {
        var publication = Of(found);
        if (publication.Document.Rejection is null)
        {
            return publication;
        }

        var history = new DocumentHistory(root, found.Key, found.OtherKey);
        var (isKnown, last, isFollowed) = await history.FindLastInForceAsync(seenRevision, cancellationToken);
        if (isKnown)
        {
            return publication with { InForce = last, IsHistoryKnown = true };
        }

        if (before is not null && isFollowed)
        {
            return publication with { InForce = before };
        }

        var versions = await history.ListAsync(cancellationToken);
        if (before is null)
        {
            return publication with { InForce = versions.FirstOrDefault() };
        }

        // Any version may have been in force, or none. So a service is closed if any version protects it, or newly hides it.
        var (used, stored) = (ProxyDocument.Read(before), versions.Select(ProxyDocument.Read).ToList());
        var hidden = stored.SelectMany(GetHidden).Except(GetHidden(used), StringComparer.OrdinalIgnoreCase);
        var uncertain = stored.Append(used).SelectMany(static version => version.ProtectedPaths)
            .Concat(hidden.Select(static service => new ProtectedPath(service, string.Empty, string.Empty)))
            .Select(static path => path with { Uncertain = true, Hash = null }).Distinct();
        var document = publication.Document with { ProtectedPaths = [.. publication.Document.ProtectedPaths, .. uncertain] };
        return publication with { InForce = before, Document = document };
    }

    public static Publication Of(NamedVersion found)
    {
        if (found.Version is not { } version)
        {
            return new Publication(found, ProxyDocument.Empty with { Rejection = found.Problem }, null);
        }

        string? text = null;
        try
        {
            text = Encoding.UTF8.GetString(DocumentText.Decode(version.Content.Bytes).Span);
            var stored = new StoredDocument(version.Number, text, found.Key.ToString());
            var document = ProxyDocument.Read(stored);
            return new Publication(found, document, document.Rejection is null ? stored : null);
        }
        catch (JsonException unreadable)
        {
            ProtectedPath[] intended = [.. AccessSyntax.FindIntended(text ?? Encoding.UTF8.GetString(version.Content.Bytes.Span))];
            return new Publication(found, ProxyDocument.Empty with { Rejection = unreadable.Message, ProtectedPaths = intended }, null);
        }
    }

    /// <summary>Returns what is protected now. The result does not change if it is applied again.</summary>
    /// <param name="earlier">What was protected before this state was read.</param>
    public IReadOnlyList<ProtectedPath> Apply(IEnumerable<ProtectedPath> earlier)
    {
        var declared = GetDeclared();
        var routes = Document.Routes.ToLookup(static route => route.Service, StringComparer.OrdinalIgnoreCase);

        // A path that is newer than the document starts again at this state, so that the next version can end it in any store. The
        // version's own paths are computed again, because another release may have described them differently.
        var kept = earlier
            .Select(path => IsOlderThan(path)
                ? path with { Revision = Found.Revision, Last = Found.Last + 1, Lost = true, Replaced = ReplacedRevision }
                : path)
            .Where(path => Accepted is null || path.Revision != Found.Revision || path.Lost || path.Omitted)
            .Select(path => Accepted is null || path.Revision == Found.Revision ? path
                : path.Pending ? null
                : declared.Contains(path.Service) ? FindOmitted(path, routes[path.Service])
                : path)
            .OfType<ProtectedPath>().ToList();
        var accepted = ByService(earlier.Where(static path => !path.Pending));
        var own = Document.ProtectedPaths.Select(path => path with
        {
            Headers = Accepted is null ? path.Headers : JoinHeaders(accepted[path.Service].Append(path)),
            Revision = Found.Revision,
            Last = Found.Last,
            Replaced = ReplacedRevision,
            Pending = Accepted is null,
            Route = Accepted is null ? path.Route : null,
        });

        // An accepted version replaces all paths of a service. A rejected one may have lost a route, so it only replaces the same one.
        return
        [
            .. CatchUp(kept).Union(own)
                .GroupBy(static path =>
                    (path.Service.ToUpperInvariant(), path.Uncertain, path.Pending ? $"{path.Port} {path.Path} {path.Route}" : null))
                .SelectMany(static service => service.GroupBy(static path => path.Revision).MaxBy(static paths => paths.Key)!),
        ];
    }

    /// <summary>Returns the services whose access the version declares, as restricted or as public.</summary>
    public HashSet<string> GetDeclared() =>
        Document.Routes.Where(static route => route.Rules.Access is not null).Select(static route => route.Service)
            .Concat(Document.Services.Keys.Where(IsExposed))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

    /// <summary>Applies the version in force first, for the services where it differs from what is known: no proxy has seen it.</summary>
    private List<ProtectedPath> CatchUp(List<ProtectedPath> known)
    {
        if (InForce is null)
        {
            return known;
        }

        var missed = new Publication(Found with { IsRestored = false }, ProxyDocument.Read(InForce), InForce);
        var (accepted, inForce) = (ByService(known.Where(static path => !path.Pending)), ByService(missed.Document.ProtectedPaths));
        var (result, rejected) = (ByService(missed.Apply(accepted.SelectMany(static paths => paths))), ByService(Document.ProtectedPaths));
        var changed = inForce.Concat(accepted).Select(static paths => paths.Key)
            .Where(service => !accepted.Contains(service) || (IsHistoryKnown && HasChanged(accepted[service], inForce[service])))
            .ToHashSet(StringComparer.OrdinalIgnoreCase);

        // An earlier release may have applied a part of this version, so rules that no mark confirms can be weaker than those before.
        return
        [
            .. known.Where(path => path.Pending || !changed.Contains(path.Service)),
            .. from service in changed
               from path in result[service]
               let isOutdated = !accepted.Contains(service) && rejected[service].Any(other => other.Hash is { } hash && hash != path.Hash)
               select isOutdated ? path with { Hash = null } : path,
        ];

        bool HasChanged(IEnumerable<ProtectedPath> before, IEnumerable<ProtectedPath> now) =>
            before.All(path => !path.Lost && path.Revision < Found.Revision && (path.Omitted || path.Hash is not null))
            && before.FirstOrDefault(static path => !path.Omitted)?.Hash != now.FirstOrDefault()?.Hash;
    }

    /// <summary>Instances may still trust an identity header that a typo or a rollback has dropped, so it stays in the list.</summary>
    private static string? JoinHeaders(IEnumerable<ProtectedPath> paths)
    {
        var names = paths.SelectMany(static path => path.Headers?.Split(',') ?? []).Order(StringComparer.Ordinal);
        return string.Join(',', names.Distinct(StringComparer.OrdinalIgnoreCase)) is [_, ..] joined ? joined : null;
    }

    private static IEnumerable<string> GetHidden(ProxyDocument document) =>
        document.Services.Where(static service => service.Value.Expose == false).Select(static service => service.Key);

    private static ILookup<string, ProtectedPath> ByService(IEnumerable<ProtectedPath> paths) =>
        paths.ToLookup(static path => path.Service, StringComparer.OrdinalIgnoreCase);

    private bool IsExposed(string service) => Document.Services.GetValueOrDefault(service)?.Expose == true && Document.Refusals.Count == 0;

    /// <summary>Returns what remains of an earlier path; null if this version declares its access.</summary>
    private ProtectedPath? FindOmitted(ProtectedPath path, IEnumerable<RouteDeclaration> routes)
    {
        var all = new ServiceRoutes([.. routes]);
        var omitted = path with
        {
            Omitted = true,
            Hash = null,
            Lost = false,
            Revision = Found.Revision,
            Last = Found.Last,
            Replaced = ReplacedRevision,
        };
        return IsExposed(path.Service) || all.Declares(path) ? null : omitted with { Refused = all.WouldOpen(path) };
    }

    /// <summary>
    /// A restore can give keys new revisions. The version numbers then reveal it, unless the document was created again. A gray release
    /// raises the newest number, but leaves the restored version in force. Restored keys in a running cluster can look like a rollback or
    /// like a new document, so their state says that they are restored. The old place can have the higher revisions of another partition,
    /// so a return to its unchanged document is no later change.
    /// </summary>
    private bool IsOlderThan(ProtectedPath path) => Found.Revision < path.Revision
        || (Found.IsAtOldPlace && path.Replaced == Found.OldPlaceRevision)
        || (Found.IsRestored && Found.Revision != path.Revision)
        || ((path.Lost ? Found.Version?.Number ?? 0 : Found.Last) < path.Last && Found.CreateRevision <= path.Revision);
}
