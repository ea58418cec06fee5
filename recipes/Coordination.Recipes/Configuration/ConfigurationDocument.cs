using System.ComponentModel;
using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Microsoft.Extensions.Logging;

namespace Coordination.Recipes;

/// <summary>
/// A configuration document with versions, which can be published, tried on some instances first, and rolled back. Readers always see a
/// complete version. Each change is one write, so later reads return it, and watches show changes in order. The keys are <c>NAME/state</c>
/// (JSON with the last and current version and the gray release) and <c>NAME/versions/NUMBER</c>. Thread-safe.
/// </summary>
public sealed class ConfigurationDocument
{
    /// <summary>The default number of versions to keep.</summary>
    public const int HistoryMaxDefault = 100;

    /// <summary>The number of digits in the key of a version.</summary>
    internal const int NumberLength = 20;

    private static readonly IReadOnlyDictionary<string, string> NoLabels = new Dictionary<string, string>();

    private readonly CoordinationNamespace _store;
    private readonly Key _prefix;
    private readonly Key _stateKey;
    private readonly Key _versions;
    private readonly int _historyMax;
    private readonly ILogger _logger;

    /// <summary>Initializes a document. Sends no request.</summary>
    /// <param name="store">The namespace of the keys.</param>
    /// <param name="name">The name of the document. All keys that begin with the name and a slash are reserved for it.</param>
    /// <param name="historyMax">The number of versions to keep; above 0. The current version is always kept.</param>
    /// <exception cref="ArgumentException">The name is empty, or the number is not above 0.</exception>
    public ConfigurationDocument(CoordinationNamespace store, Key name, int historyMax = HistoryMaxDefault)
    {
        ArgumentNullException.ThrowIfNull(store);
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(historyMax);
        _store = store;
        _prefix = RecipeName.Prefix(name);
        _stateKey = _prefix.Append("state");
        _versions = _prefix.Append("versions/");
        _historyMax = historyMax;
        _logger = store.LoggerFactory.CreateLogger<ConfigurationDocument>();
    }

    /// <summary>
    /// Gets the id under which <see cref="WatchAsync"/> reports the version that it has returned, for the web console; null for no reports.
    /// The user needs permission to write the key <c>config-readers/NAME/ID</c>, which exists until the stream ends.
    /// </summary>
    public string? InstanceId { get; init; }

    /// <summary>Publishes a new version for all instances. Ends a gray release.</summary>
    /// <param name="content">The content.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the version.</returns>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public Task<long> PublishAsync(Value content, CancellationToken cancellationToken = default) =>
        ChangeAsync(Publish, content, cancellationToken);

    /// <summary>
    /// Publishes a new version if the current one is still the expected one (optimistic concurrency).
    /// </summary>
    /// <param name="content">The content.</param>
    /// <param name="expected">The number of the expected current version; 0 if there is none.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the version.</returns>
    /// <exception cref="VersionMismatchException">Another version is the current one. Nothing was changed.</exception>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public Task<long> ReplaceAsync(Value content, long expected, CancellationToken cancellationToken = default) => ChangeAsync(
        state => state.Current == expected ? Publish(state) : throw new VersionMismatchException(expected, state.Current),
        content,
        cancellationToken);

    /// <summary>
    /// Publishes a new version only for instances with certain labels (a gray release). Other instances keep the current one.
    /// </summary>
    /// <param name="content">The content.</param>
    /// <param name="labels">The required labels of an instance, with their accepted values.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the version.</returns>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown.</exception>
    /// <exception cref="UnavailableException">No server responded in time. Nothing was changed.</exception>
    public Task<long> SetGrayReleaseAsync(
        Value content, IReadOnlyDictionary<string, IReadOnlyList<string>> labels, CancellationToken cancellationToken = default) =>
        ChangeAsync(
            state => state with { Last = state.Last + 1, Gray = new GrayRelease(state.Last + 1, labels) },
            content,
            cancellationToken);

    /// <summary>Makes the version of the gray release the current one for all instances.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the current version.</returns>
    /// <exception cref="InvalidOperationException">There is no gray release.</exception>
    public Task<long> PromoteGrayReleaseAsync(CancellationToken cancellationToken = default) => ChangeAsync(
        state => state.Gray is { } gray
            ? state with { Current = gray.Version, Gray = null }
            : throw new InvalidOperationException("There is no gray release to promote."),
        null,
        cancellationToken);

    /// <summary>Ends a gray release, so that all instances use the current version. Does nothing if there is none.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the current version.</returns>
    public Task<long> ClearGrayReleaseAsync(CancellationToken cancellationToken = default) =>
        ChangeAsync(state => state with { Gray = null }, null, cancellationToken);

    /// <summary>Makes an older version the current one for all instances. Ends a gray release.</summary>
    /// <param name="version">The version.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    /// <returns>The number of the current version.</returns>
    /// <exception cref="ArgumentOutOfRangeException">The version does not exist.</exception>
    /// <exception cref="OutcomeUnknownException">The outcome is unknown. Retrying is safe.</exception>
    public async Task<long> RollBackAsync(long version, CancellationToken cancellationToken = default)
    {
        if (await FindAsync(version, cancellationToken).ConfigureAwait(false) is null)
        {
            throw new ArgumentOutOfRangeException(nameof(version), version, "The version does not exist.");
        }

        return await ChangeAsync(
            state => state with { Current = version, Gray = null }, null, cancellationToken, VersionKey(version)).ConfigureAwait(false);
    }

    /// <summary>Returns the version that an instance should use; null if none was published for it.</summary>
    /// <param name="labels">The labels of the instance; null for none.</param>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<ConfigurationVersion?> FindAsync(
        IReadOnlyDictionary<string, string>? labels = null, CancellationToken cancellationToken = default)
    {
        for (var seen = 0L; ;)
        {
            var (state, revision) = await ReadAsync(cancellationToken).ConfigureAwait(false);
            var version = await FindAsync(state.VersionFor(labels ?? NoLabels), cancellationToken).ConfigureAwait(false);
            if (version is not null || revision == seen)
            {
                return version;
            }

            // A newer version may have removed this one from the history between the two reads.
            seen = revision;
        }
    }

    /// <summary>Returns the versions that are kept, newest first.</summary>
    /// <param name="cancellationToken">Cancels the wait.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<IReadOnlyList<ConfigurationVersion>> GetHistoryAsync(CancellationToken cancellationToken = default)
    {
        var range = await _store.KeyValues.GetRangeAsync(
            KeyRange.Prefix(_versions), new RangeOptions { Descending = true }, cancellationToken).ConfigureAwait(false);
        return [.. range.KeyValues.Where(key => FindNumber(key) is not null).Select(Read)];
    }

    /// <summary>
    /// Streams the version that an instance should use, then every version that replaces it. Waits while no server can be reached, also
    /// before the first item. Versions that were current only during an outage can be skipped. If the store comes back with an older
    /// version, that is returned; if it has none, a warning is logged. Ends when it is cancelled. A program that must not start without its
    /// configuration should first call
    /// <see cref="FindAsync(IReadOnlyDictionary{string, string}?, CancellationToken)"/>, which throws when no server responds.
    /// </summary>
    /// <param name="labels">The labels of the instance; null for none.</param>
    /// <param name="cancellationToken">Ends the stream.</param>
    public async IAsyncEnumerable<ConfigurationVersion> WatchAsync(
        IReadOnlyDictionary<string, string>? labels = null, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ConfigurationVersion? shown = null;
        KeyValue? state = null;
        var report = new VersionReport(_store, _prefix, InstanceId ?? string.Empty);
        await using var reporting = report.ConfigureAwait(false);

        // After a loss of data, the same state can name a version with another content.
        async Task<bool> HasShownAsync(CancellationToken token) =>
            shown is null || await FindAsync(shown.Number, token).ConfigureAwait(false) == shown;
        await foreach (var change in PrefixFeed.FollowAsync(_store, _stateKey, cancellationToken, HasShownAsync).ConfigureAwait(false))
        {
            var before = state;
            state = change.Changes.Where(key => key.Key == _stateKey).Select(static key => key.After).DefaultIfEmpty(state).Last();
            if (state is null)
            {
                if (before is not null)
                {
                    ConfigurationState.Log.Missing(_logger, _stateKey);
                }

                continue;
            }

            var number = ConfigurationState.FindReadable(state, _logger)?.VersionFor(labels ?? NoLabels) ?? 0;
            if (number == 0 || (number == shown?.Number && !change.HasLostData))
            {
                continue;
            }

            var version = await Retry.UntilAnsweredAsync(token => FindAsync(number, token), cancellationToken).ConfigureAwait(false);
            if (version is not null && version != shown)
            {
                shown = version;
                if (!string.IsNullOrEmpty(InstanceId))
                {
                    report.Set(version.Number);
                }

                yield return version;
            }
        }
    }

    /// <summary>Publishes a new version only for instances with certain labels.</summary>
    /// <param name="content">The content.</param>
    /// <param name="labels">The required labels of an instance, with their accepted values.</param>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    [Obsolete("Use SetGrayReleaseAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> TryOutAsync(
        Value content, IReadOnlyDictionary<string, IReadOnlyList<string>> labels, CancellationToken cancellationToken = default) =>
        SetGrayReleaseAsync(content, labels, cancellationToken);

    /// <summary>Makes the version of the gray release the current one for all instances.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    [Obsolete("Use PromoteGrayReleaseAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> PromoteAsync(CancellationToken cancellationToken = default) => PromoteGrayReleaseAsync(cancellationToken);

    /// <summary>Ends a gray release.</summary>
    /// <param name="cancellationToken">Cancels the wait; the operation may still take effect.</param>
    [Obsolete("Use ClearGrayReleaseAsync.")]
    [EditorBrowsable(EditorBrowsableState.Never)]
    public Task<long> WithdrawAsync(CancellationToken cancellationToken = default) => ClearGrayReleaseAsync(cancellationToken);

    /// <summary>Returns the version numbers and the gray release.</summary>
    internal async Task<ConfigurationState> GetStateAsync(CancellationToken cancellationToken) =>
        (await ReadAsync(cancellationToken).ConfigureAwait(false)).State;

    private static ConfigurationState Publish(ConfigurationState state) => new(state.Last + 1, state.Last + 1, null);

    private Key VersionKey(long number) => _versions.Append(number.ToString($"d{NumberLength}", CultureInfo.InvariantCulture));

    private ConfigurationVersion Read(KeyValue key) =>
        new(FindNumber(key) ?? throw new ArgumentException($"{key.Key} is not the key of a version.", nameof(key)), key.Value);

    /// <summary>Returns the number of a version; null for other keys, which were written by hand.</summary>
    private long? FindNumber(KeyValue key) => long.TryParse(
        key.Key.ToString().AsSpan(_versions.Bytes.Length), NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : null;

    private async Task<ConfigurationVersion?> FindAsync(long number, CancellationToken cancellationToken)
    {
        var found = await _store.KeyValues.GetAsync(VersionKey(number), cancellationToken: cancellationToken).ConfigureAwait(false);
        return found.KeyValue is { } version ? new ConfigurationVersion(number, version.Value) : null;
    }

    private async Task<(ConfigurationState State, long Revision)> ReadAsync(CancellationToken cancellationToken)
    {
        var read = (await _store.KeyValues.GetAsync(_stateKey, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue;
        return (ConfigurationState.Read(read), read?.ModRevision ?? 0);
    }

    /// <summary>Changes the state, and retries if another process changed it at the same time.</summary>
    private async Task<long> ChangeAsync(
        Func<ConfigurationState, ConfigurationState> change, Value? content, CancellationToken cancellationToken, Key required = default)
    {
        while (true)
        {
            var (before, revision) = await ReadAsync(cancellationToken).ConfigureAwait(false);
            var after = change(before);
            Value text = JsonSerializer.SerializeToUtf8Bytes(after, RecipesJson.Default.ConfigurationState);
            var write = _store.KeyValues.When(Condition.ModRevision(_stateKey, Comparison.Equal, revision))
                .Then(Operation.Put(_stateKey, text));
            if (!required.IsEmpty)
            {
                write = write.When(Condition.Exists(required));
            }

            if (content is { } newContent)
            {
                // Delete versions that are older than the history, except the current one.
                var oldest = after.Last - _historyMax + 1;
                (long From, long To)[] outdated = [(1, Math.Min(oldest, after.Current)), (after.Current + 1, oldest)];
                write = write.Then(
                [
                    Operation.Put(VersionKey(after.Last), newContent),
                    .. outdated.Where(part => part.From < part.To)
                        .Select(part => Operation.DeleteRange(KeyRange.Between(VersionKey(part.From), VersionKey(part.To)))),
                ]);
            }

            if ((await write.CommitAsync(cancellationToken).ConfigureAwait(false)).Succeeded)
            {
                return content is null ? after.Current : after.Last;
            }

            if (!required.IsEmpty
                && (await _store.KeyValues.GetAsync(required, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue is null)
            {
                throw new ArgumentOutOfRangeException(nameof(required), "The version was removed from the history.");
            }
        }
    }
}
