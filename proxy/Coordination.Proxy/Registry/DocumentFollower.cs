namespace Coordination.Proxy;

/// <summary>
/// Follows the configuration document and updates the view. All proxies use the same version, whenever they started: a deleted document has
/// no effect anywhere, and if the newest version is rejected, the previous one stays in force. One caller.
/// </summary>
internal sealed partial class DocumentFollower(
    CoordinationNamespace root, string name, RegistryView view, RegistryFollower registry, ILogger logger)
{
    private static readonly TimeSpan ReadInterval = TimeSpan.FromSeconds(3);

    /// <summary>Follows the document until it is cancelled.</summary>
    /// <param name="answered">Called after each response of the registry.</param>
    /// <param name="cancellationToken">Stops following.</param>
    public async Task RunAsync(Action answered, CancellationToken cancellationToken)
    {
        try
        {
            await CheckStoreAsync(cancellationToken);
            await FollowAsync(answered, cancellationToken);
        }
        catch (RequestRefusedException denied) when (IsDenial(denied))
        {
            view.DenyDocument();
            throw;
        }
    }

    /// <summary>A rejected password is no denial, so that changing the password does not close services.</summary>
    private static bool IsDenial(RequestRefusedException refusal) =>
        refusal.Error == CoordinationError.PermissionDenied || refusal.Message.Contains("user name is empty", StringComparison.Ordinal);

    private async Task CheckStoreAsync(CancellationToken cancellationToken)
    {
        try
        {
            await registry.CheckStoreAsync(cancellationToken);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            // The instances in the state file still need the current rules.
        }
    }

    private async Task FollowAsync(Action answered, CancellationToken cancellationToken)
    {
        await foreach (var found in NamedConfiguration.FollowAsync(root, name, ReadInterval, cancellationToken))
        {
            answered();
            if (found.Version is null && view.Document is not null)
            {
                // Throws if the store has lost data, so that the view keeps the document.
                await registry.CheckStoreAsync(cancellationToken);
            }

            // After a missed change, the document in use stays uncertain until a version is accepted.
            var mark = view.Protection.Get(RegistryNames.First, name);
            var seenRevision = mark.Derived.Any(static path => path.Uncertain) ? null : mark.DerivedRevision;
            Apply(await Publication.ReadAsync(root, found, view.Document, seenRevision, cancellationToken));
        }
    }

    private void Apply(Publication publication)
    {
        var (found, before) = (publication.Found, view.Document);
        if (publication.Document.Rejection is { } reason)
        {
            view.SetDocument(publication.InForce, publication);
            view.RefuseDocument(new UnreadableDocument(found.Version?.Number ?? 0, found.Key.ToString(), reason));
            return;
        }

        view.SetDocument(publication.Accepted, publication);
        if (before is not null && view.Document is null)
        {
            Log.Deleted(logger, found.Key);
        }
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7007, Level = LogLevel.Warning,
            Message = "the configuration document {Key} was deleted; its routes and settings are no longer in force")]
        public static partial void Deleted(ILogger logger, Key key);
    }
}
