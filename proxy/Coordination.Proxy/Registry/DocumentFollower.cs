using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Follows the configuration document and updates the view. All proxies use the same version, whenever they started: a deleted document has
/// no effect anywhere, and if the newest version is unreadable, the previous one stays in force. One caller.
/// </summary>
internal sealed partial class DocumentFollower(
    CoordinationNamespace root, string name, RegistryView view, RegistryFollower registry, ILogger logger)
{
    /// <summary>Follows the document until it is cancelled.</summary>
    /// <param name="answered">Called after each response of the registry.</param>
    /// <param name="cancellationToken">Stops following.</param>
    public async Task RunAsync(Action answered, CancellationToken cancellationToken)
    {
        await registry.CheckStoreAsync(cancellationToken);
        try
        {
            await FollowAsync(answered, cancellationToken);
        }
        catch (RequestRefusedException denied) when (denied.Error == CoordinationError.PermissionDenied)
        {
            view.DenyDocument();
            throw;
        }
    }

    private async Task FollowAsync(Action answered, CancellationToken cancellationToken)
    {
        await foreach (var found in NamedConfiguration.FollowAsync(root, name, cancellationToken))
        {
            answered();
            if (found.Version is null && view.Document is not null)
            {
                // Throws if the store has lost data, so that the view keeps the document.
                await registry.CheckStoreAsync(cancellationToken);
            }

            if (Read(found) is { } unreadable)
            {
                // This proxy may have missed the previous version: it was not running, or had no connection.
                var history = new DocumentHistory(root, found.Key);
                var (isKnown, last) = await history.FindLastInForceAsync(cancellationToken);
                view.SetDocument(isKnown ? last : view.Document ?? await history.FindNewestAsync(cancellationToken));
                view.RefuseDocument(unreadable);
            }
        }
    }

    /// <summary>Puts a version into force; returns the error if it is unreadable.</summary>
    private UnreadableDocument? Read(NamedVersion found)
    {
        if (found.Problem is { } problem)
        {
            return new UnreadableDocument(0, found.Key.ToString(), problem);
        }

        if (found.Version is not { } version)
        {
            var hadDocument = view.Document is not null;
            view.SetDocument(null);
            if (hadDocument && view.Document is null)
            {
                Log.Deleted(logger, found.Key);
            }

            return null;
        }

        try
        {
            view.SetDocument(Read(found.Key, version));
            return null;
        }
        catch (JsonException unreadable)
        {
            return new UnreadableDocument(version.Number, found.Key.ToString(), unreadable.Message);
        }
    }

    /// <summary>Reads a version. Errors in single routes and settings are reported later.</summary>
    /// <exception cref="JsonException">The version is unreadable.</exception>
    public static StoredDocument Read(Key key, ConfigurationVersion version)
    {
        var text = Encoding.UTF8.GetString(DocumentText.Decode(version.Content.Bytes).Span);
        var document = new StoredDocument(version.Number, text, key.ToString());
        ProxyDocument.Read(document);
        return document;
    }

    private static partial class Log
    {
        [LoggerMessage(
            EventId = 7007, Level = LogLevel.Warning,
            Message = "the configuration document {Key} was deleted; its routes and settings are no longer in force")]
        public static partial void Deleted(ILogger logger, Key key);
    }
}
