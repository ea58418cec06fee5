using System.Security.Cryptography;
using Microsoft.Extensions.Configuration;

namespace Coordination.Configuration;

/// <summary>
/// Loads the values, and follows their changes in the background until it is disposed. Once there are values, no failure removes them: they
/// stay in use until newer ones can be read. <see cref="Load"/> can be called by any thread, also while changes are followed.
/// </summary>
internal sealed class CoordinationConfigurationProvider(CoordinationConfigurationSource source) : ConfigurationProvider, IDisposable
{
    private const long RevisionOfFile = 0;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly Lock _lock = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CacheFile? _file = source.CacheFile is { } path ? new CacheFile(path) : null;
    private CoordinationClient? _client;
    private ProblemReport? _problems;
    private long? _revision;
    private Dictionary<string, string?> _stored = [];
    private int _isFollowing;
    private VersionReport? _report;

    private KeyRange Range => source.Document is { } document ? KeyRange.Of(document) : KeyRange.Prefix(source.Prefix);

    /// <inheritdoc/>
    public override void Load()
    {
        _client ??= source.CreateClient?.Invoke() ?? new CoordinationClient(source.Endpoints);
        _problems ??= new ProblemReport(source.OnReloadException, _client.Root.LoggerFactory);
        try
        {
            var found = Blocking.Wait(() => _client.KeyValues.GetRangeAsync(Range, cancellationToken: _stopping.Token));
            Publish(Convert(found.KeyValues), found.Revision, isLatest: !source.ReloadOnChange);
        }
        catch (Exception failure) when (failure is CoordinationException or FormatException or CryptographicException && HasValues(failure))
        {
            _problems.Add(failure);
        }

        if (source.ReloadOnChange && Interlocked.Exchange(ref _isFollowing, 1) == 0)
        {
            _report = source is { Document: null, InstanceId: { Length: > 0 } id }
                ? new VersionReport(_client.Root, source.Prefix, id)
                : null;
            _ = Task.Run(FollowAsync);
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        _stopping.Cancel();
        if (Interlocked.Exchange(ref _report, null) is { } report)
        {
            Blocking.Wait(() => report.DisposeAsync().AsTask());
        }

        if (_client is { } client)
        {
            Blocking.Wait(() => client.DisposeAsync().AsTask());
        }
    }

    /// <summary>Returns whether the application can start or continue: with known values, those of the file, or none.</summary>
    private bool HasValues(Exception failure)
    {
        if (_revision is null && FindCached() is { } values)
        {
            Publish(values, RevisionOfFile, isLatest: false);
        }

        return _revision is not null || (source.IsOptional && failure is CoordinationException);
    }

    private LoadedValues? FindCached()
    {
        try
        {
            return _file?.Find() is { } stored ? LoadedValues.Decrypt(stored, source.SecretKeyFile, []) : null;
        }
        catch (CryptographicException failure)
        {
            _problems!.Add(failure);
            return null;
        }
    }

    private LoadedValues Convert(IReadOnlyList<KeyValue> found)
    {
        List<string> problems = [];
        Dictionary<string, string?> values;
        if (source.Document is { } name)
        {
            values = ConfigurationValues.Of(found is [var document, ..] ? document : null);
            if (found.Count == 0)
            {
                problems.Add(
                    $"The key {name} does not exist. To use a {nameof(ConfigurationDocument)} with this name, set the prefix {name}/.");
            }
        }
        else
        {
            var (version, others) = VersionedDocument.Find(found, source.Prefix, source.Labels.AsReadOnly());
            values = ConfigurationValues.Of(others, source.Prefix, problems);
            foreach (var (setting, value) in ConfigurationValues.Of(version))
            {
                values[setting] = value;
            }
        }

        var loaded = LoadedValues.Decrypt(values, source.SecretKeyFile, problems);
        if (problems.Count > 0)
        {
            _problems!.Add(new FormatException(string.Join(' ', problems)));
        }
        else
        {
            _problems!.Clear();
        }

        return loaded;
    }

    /// <summary>Sets the values. Returns false if they are the known ones, or older.</summary>
    /// <param name="values">The values.</param>
    /// <param name="revision">Their revision.</param>
    /// <param name="isLatest">
    /// Whether they replace values of any revision: a store can come back from a backup, with lower revisions.
    /// </param>
    private bool Publish(LoadedValues values, long revision, bool isLatest)
    {
        lock (_lock)
        {
            if (!isLatest && revision < _revision)
            {
                return false;
            }

            var isKnown = _revision is not null && HasSame(values.Stored);
            _revision = revision;
            if (isKnown)
            {
                return false;
            }

            (Data, _stored) = (values.Plain, values.Stored);
        }

        try
        {
            _file?.Save(values.Stored);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _problems!.Add(failure);
        }

        return true;
    }

    private bool HasSame(Dictionary<string, string?> values) =>
        _stored.Count == values.Count && values.All(pair => _stored.TryGetValue(pair.Key, out var known) && known == pair.Value);

    /// <summary>No failure ends the reloads: the cluster is away, or refuses the user, who can get the permission later.</summary>
    private Task FollowAsync() => new Backoff(Pause, TimeProvider.System).RunAsync(ApplyUpdatesAsync, _problems!.Add, _stopping.Token);

    private async Task ApplyUpdatesAsync(CancellationToken stopping)
    {
        var cache = await _client!.OpenCacheAsync(Range, stopping).ConfigureAwait(false);
        await using var opened = cache.ConfigureAwait(false);
        var seen = cache.Current;
        Apply(seen);
        await foreach (var update in cache.UpdatesAsync(seen, stopping).ConfigureAwait(false))
        {
            Apply(update.Snapshot);
        }
    }

    private void Apply(CacheSnapshot found)
    {
        try
        {
            if (found.Count == 0 && (_revision == RevisionOfFile || found.Revision < _revision))
            {
                throw new InvalidDataException(
                    $"The cluster has come back without the keys of {source.Document ?? source.Prefix}. The known values stay in use.");
            }

            if (Publish(Convert(found.KeyValues), found.Revision, isLatest: true))
            {
                OnReload();
            }

            if (_report is { } report
                && VersionedDocument.Find(found.KeyValues, source.Prefix, source.Labels.AsReadOnly()).Version is { } version)
            {
                report.Set(VersionedDocument.FindNumber(version, source.Prefix) ?? 0);
            }
        }
        catch (Exception failure) when (failure is not CryptographicException)
        {
            // The application cannot use the values: OnReload throws the exceptions of its callbacks. The next change can correct that.
            // A missing secret key restarts the loop instead, because the key file can be corrected without a change in the store.
            _problems!.Add(failure);
        }
    }
}
