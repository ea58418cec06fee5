using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;

namespace Coordination.Recipes;

/// <summary>The current state of a named document.</summary>
/// <param name="Key">The name of the document in the store; the default one if the document does not exist.</param>
/// <param name="Version">The current version; null if there is none or it cannot be read.</param>
/// <param name="Problem">The reason why the document cannot be read, and what to do; otherwise null.</param>
internal sealed record NamedVersion(Key Key, ConfigurationVersion? Version, string? Problem = null)
{
    /// <summary>Gets the other place that the document can have; see <see cref="NamedConfiguration"/>.</summary>
    public Key? OtherKey { get; init; }

    /// <summary>Gets a value that indicates whether the document is at the place without the prefix.</summary>
    public bool IsAtOldPlace { get; init; }

    /// <summary>Gets the revision of the state at the old place; 0 if it has none.</summary>
    public long OldPlaceRevision { get; init; }

    /// <summary>Gets the revision of the document's last change; 0 if it does not exist.</summary>
    public long Revision { get; init; }

    /// <summary>Gets the revision at which the document was created; 0 if it does not exist.</summary>
    public long CreateRevision { get; init; }

    /// <summary>Gets the number of the newest version, which a rollback does not lower; 0 if it is unknown.</summary>
    public long Last { get; init; }

    /// <summary>Gets a value that indicates whether its keys were set back from a backup, and no version was published since.</summary>
    public bool IsRestored { get; init; }
}

/// <summary>
/// Follows the configuration document with a given name, for programs that have the name as a setting. The document <c>proxy</c> has the
/// keys <c>config/proxy/...</c>, in all interfaces. Earlier proxies used <c>proxy/...</c>, which is still supported. If both exist, the one
/// that changed last is used. Revisions of different partitions cannot be compared, so then the first place is used.
/// </summary>
internal static class NamedConfiguration
{
    /// <summary>The prefix of the names of all documents.</summary>
    public const string Prefix = "config/";

    private static readonly IReadOnlyDictionary<string, string> NoLabels = new Dictionary<string, string>();

    /// <summary>
    /// Streams the current state, then every change, including the deletion of the document. After the first item it waits while no server
    /// can be reached. Ends when it is cancelled.
    /// </summary>
    /// <exception cref="UnavailableException">No server responded to the first read.</exception>
    public static IAsyncEnumerable<NamedVersion> FollowAsync(
        CoordinationNamespace store, string name, CancellationToken cancellationToken) =>
        FollowAsync(store, name, Timeout.InfiniteTimeSpan, cancellationToken);

    /// <summary>Also reads the state regularly, because the watch of a member that lags or lacks memory stays silent.</summary>
    public static async IAsyncEnumerable<NamedVersion> FollowAsync(
        CoordinationNamespace store, string name, TimeSpan readInterval, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        Key[] documents = [Prefix + name, name];
        var states = new KeyValue?[documents.Length];
        for (var place = 0; place < documents.Length; place++)
        {
            states[place] = (await store.KeyValues.GetAsync(StateKey(documents[place]), cancellationToken: cancellationToken)
                .ConfigureAwait(false)).KeyValue;
        }

        NamedVersion? shown = null;
        while (true)
        {
            var areApart = Array.Exists(states, static state => state is not null)
                && await AreApartAsync(store, documents, cancellationToken).ConfigureAwait(false);
            var newest = areApart && states[0] is not null ? 0 : Array.IndexOf(states, states.MaxBy(RevisionOf));
            var (found, missing) = await FindAsync(store, documents[newest], states[newest], cancellationToken).ConfigureAwait(false);
            found = found with
            {
                OtherKey = areApart ? (Key?)null : documents[1 - newest],
                IsAtOldPlace = newest == 1,
                OldPlaceRevision = RevisionOf(states[1]),
            };
            if (found != shown)
            {
                shown = found;
                yield return found;
            }

            await AwaitChangeAsync(store, documents, states, missing, readInterval, cancellationToken).ConfigureAwait(false);
        }
    }

    private static Key StateKey(Key document) => document.Append("/state");

    private static long RevisionOf(KeyValue? key) => key?.ModRevision ?? 0;

    /// <summary>Returns whether the places are in different partitions. A user needs no further permission to find that out.</summary>
    private static async Task<bool> AreApartAsync(CoordinationNamespace store, Key[] documents, CancellationToken cancellationToken)
    {
        try
        {
            var reads = store.KeyValues.When().Then([.. documents.Select(static document => Operation.Get(StateKey(document)))]);
            await Retry.UntilAnsweredAsync(reads.CommitAsync, cancellationToken).ConfigureAwait(false);
            return false;
        }
        catch (RequestRefusedException refusal) when (refusal.Message.Contains("cannot span partitions", StringComparison.Ordinal))
        {
            return true;
        }
    }

    /// <summary>Returns the current version of a state. If its key does not exist, also returns that key.</summary>
    private static async Task<(NamedVersion Found, Key? Missing)> FindAsync(
        CoordinationNamespace store, Key document, KeyValue? state, CancellationToken cancellationToken)
    {
        var found = new NamedVersion(document, null) { Revision = RevisionOf(state), CreateRevision = state?.CreateRevision ?? 0 };
        long number;
        try
        {
            var numbers = ConfigurationState.Read(state);
            number = numbers.VersionFor(NoLabels);
            found = found with { Last = Math.Max(numbers.Last, numbers.Current), IsRestored = numbers.Restored == numbers.Last };
        }
        catch (JsonException failure)
        {
            return (found with { Problem = failure.Message }, null);
        }

        if (number == 0)
        {
            return (found, null);
        }

        var key = document.Append(string.Create(CultureInfo.InvariantCulture, $"/versions/{number:d20}"));
        var read = await Retry.UntilAnsweredAsync(
            token => store.KeyValues.GetAsync(key, cancellationToken: token), cancellationToken).ConfigureAwait(false);
        return read.KeyValue is { } version
            ? (found with { Version = new(number, version.Value), Revision = Math.Max(found.Revision, version.ModRevision) }, (Key?)null)
            : (found with { Problem = $"{StateKey(document)} names version {number}, but the key {key} does not exist." }, key);
    }

    /// <summary>Waits until a state changes or the missing version is written.</summary>
    private static async Task AwaitChangeAsync(
        CoordinationNamespace store, Key[] documents, KeyValue?[] states, Key? missing, TimeSpan readInterval,
        CancellationToken cancellationToken)
    {
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        List<Task<KeyValue?>> waits =
        [
            .. documents.Select((document, place) => KeyWait.UntilAsync(
                store, StateKey(document), state => RevisionOf(state) != RevisionOf(states[place]), end.Token)),
            .. documents.Select((document, place) => ReadUntilChangedAsync(StateKey(document), RevisionOf(states[place]))),
        ];
        if (missing is { } version)
        {
            waits.Add(KeyWait.UntilAsync(store, version, found => found is not null, end.Token));
        }

        try
        {
            await (await Task.WhenAny(waits).ConfigureAwait(false)).ConfigureAwait(false);
        }
        finally
        {
            await end.CancelAsync().ConfigureAwait(false);
            await ((Task)Task.WhenAll(waits)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }

        for (var wait = 0; wait < 2 * states.Length; wait++)
        {
            if (waits[wait].IsCompletedSuccessfully)
            {
                states[wait % states.Length] = await waits[wait].ConfigureAwait(false);
            }
        }

        async Task<KeyValue?> ReadUntilChangedAsync(Key key, long revision)
        {
            while (true)
            {
                await Task.Delay(readInterval, TimeProvider.System, end.Token).ConfigureAwait(false);
                var read = await Retry.UntilAnsweredAsync(token => store.KeyValues.GetAsync(key, cancellationToken: token), end.Token)
                    .ConfigureAwait(false);
                if (RevisionOf(read.KeyValue) != revision)
                {
                    return read.KeyValue;
                }
            }
        }
    }
}
