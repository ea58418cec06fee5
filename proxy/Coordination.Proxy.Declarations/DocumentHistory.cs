using System.Globalization;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Finds the version of the configuration document that was in force before an unreadable one. The store keeps old revisions of the
/// document's state until they are compacted.
/// </summary>
internal sealed class DocumentHistory(CoordinationNamespace root, Key document)
{
    /// <summary>The number of changes to examine. So many unreadable versions in a row are not a typing mistake.</summary>
    private const int ChangesMax = 20;

    private static readonly IReadOnlyDictionary<string, string> NoLabels = new Dictionary<string, string>();

    /// <summary>Returns the last readable version that was in force.</summary>
    /// <param name="seenRevision">The revision of the last state that the caller has seen.</param>
    /// <param name="cancellationToken">Cancels the search.</param>
    /// <returns>
    /// Whether the store still has the information, and the version; null if there was no document before. Without the information, whether
    /// only unreadable versions followed the state that the caller has seen.
    /// </returns>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<(bool IsKnown, StoredDocument? Document, bool IsFollowed)> FindLastInForceAsync(
        long? seenRevision, CancellationToken cancellationToken)
    {
        var (revision, isFollowed) = (0L, false);
        try
        {
            for (var i = 0; i < ChangesMax; i++)
            {
                var read = new ReadOptions { Revision = revision };
                if ((await root.KeyValues.GetAsync(document.Append("/state"), read, cancellationToken)).KeyValue is not { } state)
                {
                    return (true, null, false);
                }

                if (await FindAsync(state, cancellationToken) is { } found)
                {
                    return (true, found, false);
                }

                isFollowed |= state.ModRevision == seenRevision;
                revision = state.ModRevision - 1;
            }
        }
        catch (CompactedException)
        {
            // The store has compacted these revisions.
        }

        return (false, null, isFollowed);
    }

    /// <summary>Returns the readable versions that the store keeps, the one with the highest number first.</summary>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IEnumerable<StoredDocument>> ListAsync(CancellationToken cancellationToken) =>
        (await new ConfigurationDocument(root, document).GetHistoryAsync(cancellationToken)).Select(Find).OfType<StoredDocument>();

    /// <summary>
    /// Returns the version that a state put into force; null if it is unreadable. If the version was deleted later, an old revision is
    /// read.
    /// </summary>
    private async Task<StoredDocument?> FindAsync(KeyValue state, CancellationToken cancellationToken)
    {
        if (FindNumber(state) is not { } number)
        {
            return null;
        }

        var key = document.Append(string.Create(CultureInfo.InvariantCulture, $"/versions/{number:d20}"));
        var version = (await root.KeyValues.GetAsync(key, cancellationToken: cancellationToken)).KeyValue
            ?? (await root.KeyValues.GetAsync(key, new ReadOptions { Revision = state.ModRevision }, cancellationToken)).KeyValue;
        return version is null ? null : Find(new ConfigurationVersion(number, version.Value));
    }

    private static long? FindNumber(KeyValue state)
    {
        try
        {
            return ConfigurationState.Read(state).VersionFor(NoLabels);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private StoredDocument? Find(ConfigurationVersion version) => Publication.Of(new NamedVersion(document, version)).Accepted;
}
