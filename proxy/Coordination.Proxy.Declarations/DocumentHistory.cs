using System.Globalization;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>
/// Finds the version of the configuration document that was in force before an unreadable one. The store keeps old revisions of the
/// document's keys until they are compacted.
/// </summary>
/// <param name="root">The namespace of the document.</param>
/// <param name="document">The place of the newest version.</param>
/// <param name="other">The other place, from which the document may have moved; null for none.</param>
internal sealed class DocumentHistory(CoordinationNamespace root, Key document, Key? other)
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
                if (await FindStateAsync(revision, cancellationToken) is not var (place, state))
                {
                    return (true, null, false);
                }

                var number = FindNumber(state);
                var version = number is null ? null : await FindVersionAsync(place, state, number.Value, revision, cancellationToken);
                if (version is not null && Find(place, new ConfigurationVersion(number!.Value, version.Value)) is { } found)
                {
                    return (true, found, false);
                }

                // A tool can overwrite a version, so its earlier text is examined, too.
                var changed = Math.Max(state.ModRevision, version?.ModRevision ?? 0);
                isFollowed |= changed == seenRevision;
                revision = changed - 1;
            }
        }
        catch (CompactedException)
        {
            // The store has compacted these revisions.
        }

        return (false, null, isFollowed);
    }

    /// <summary>Returns the readable versions that the store keeps, those of the newest place first, and by descending number.</summary>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IEnumerable<StoredDocument>> ListAsync(CancellationToken cancellationToken)
    {
        List<StoredDocument?> all = [];
        foreach (var place in new[] { document, other }.OfType<Key>())
        {
            var versions = await new ConfigurationDocument(root, place).GetHistoryAsync(cancellationToken);
            all.AddRange(versions.Select(version => Find(place, version)));
        }

        return all.OfType<StoredDocument>();
    }

    /// <summary>Returns the state that was newest at a revision, and its place; null if there was no document.</summary>
    private async Task<(Key Place, KeyValue State)?> FindStateAsync(long revision, CancellationToken cancellationToken)
    {
        var state = await GetAsync(document.Append("/state"), revision, cancellationToken);
        try
        {
            if (other is { } place && await GetAsync(place.Append("/state"), revision, cancellationToken) is { } moved
                && moved.ModRevision > (state?.ModRevision ?? 0))
            {
                return (place, moved);
            }
        }
        catch (Exception failure)
            when (failure is CompactedException or RequestRefusedException { Error: CoordinationError.FutureRevision })
        {
            // The other place is in another partition, which has its own revisions.
        }

        return state is null ? null : (document, state);
    }

    /// <summary>Reads the version of a state at a revision. If the version was deleted by then, the state's revision is read.</summary>
    private async Task<KeyValue?> FindVersionAsync(
        Key place, KeyValue state, long number, long revision, CancellationToken cancellationToken)
    {
        var key = place.Append(string.Create(CultureInfo.InvariantCulture, $"/versions/{number:d20}"));
        return await GetAsync(key, revision, cancellationToken) ?? await GetAsync(key, state.ModRevision, cancellationToken);
    }

    private async Task<KeyValue?> GetAsync(Key key, long revision, CancellationToken cancellationToken) =>
        (await root.KeyValues.GetAsync(key, new ReadOptions { Revision = revision }, cancellationToken)).KeyValue;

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

    private static StoredDocument? Find(Key place, ConfigurationVersion version) =>
        Publication.Of(new NamedVersion(place, version)).Accepted;
}
