using System.Diagnostics;
using System.Runtime.CompilerServices;
using Grpc.Core;

namespace Coordination.Client;

/// <summary>
/// Watches keys. Each watch has its own stream with flow control: a slow reader delays only its own watch, and loses no change.
/// Thread-safe.
/// </summary>
public sealed class WatchClient
{
    private const string StatusPrefix = "rpc error: code = ";

    private static readonly TimeSpan ReconnectDelayMin = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan ReconnectDelayMax = TimeSpan.FromSeconds(2);

    /// <summary>A store cannot be replaced in less time.</summary>
    private static readonly TimeSpan RestartMin = TimeSpan.FromMilliseconds(50);

    private static readonly RangeOptions OneKey = new() { Limit = 1, Read = new ReadOptions { KeysOnly = true } };

    private static readonly Etcd.WatchCreateRequest.Types.FilterType[] WithoutPuts = [Etcd.WatchCreateRequest.Types.FilterType.Noput];

    private readonly EndpointPool _endpoints;
    private readonly ZoneLocator? _zones;
    private readonly MemberDiscovery? _members;
    private readonly Authenticator _authenticator;
    private readonly Telemetry _telemetry;
    private readonly KeyPrefix _prefix;
    private readonly ClientScope _scope;
    private readonly KeyValueClient _keyValues;
    private readonly TimeProvider _time;
    private readonly TimeSpan _openMax;
    private readonly string? _userName;
    private readonly bool _areAllUrgent;

    internal WatchClient(Connections connections, KeyPrefix prefix, ClientScope scope)
    {
        _endpoints = connections.Endpoints;
        _zones = connections.Zones;
        _members = connections.Members;
        _authenticator = connections.Authenticator;
        _telemetry = connections.Telemetry;
        _prefix = prefix;
        _scope = scope;
        _keyValues = new KeyValueClient(connections.UnaryCaller, prefix);
        _time = connections.Options.TimeProvider;
        _areAllUrgent = connections.Options.HasUrgentWatches;
        _openMax = connections.Options.AttemptTimeout;
        _userName = connections.Options.User?.Name;
    }

    /// <summary>Watches one key; see <see cref="WatchRangeAsync"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">The first revision and the contents of the changes.</param>
    /// <param name="cancellationToken">Cancels the watch.</param>
    public IAsyncEnumerable<WatchBatch> WatchAsync(
        Key key, WatchOptions? options = null, CancellationToken cancellationToken = default) =>
        WatchRangeAsync(KeyRange.Of(key), options, cancellationToken);

    /// <summary>
    /// Watches a range. Each change is returned exactly once and in order, with all changes of a revision in one batch. When the connection
    /// breaks or the server restarts, the watch resumes at the next revision on any endpoint, and retries until one responds. It ends only
    /// when it is cancelled, when its client is disposed, or with one of the exceptions below.
    /// </summary>
    /// <param name="range">The range.</param>
    /// <param name="options">The first revision and the contents of the changes.</param>
    /// <param name="cancellationToken">Cancels the watch.</param>
    /// <exception cref="CompactedException">
    /// The next changes have been compacted, or the store has come back without data that the watch has seen. So the watch would miss
    /// changes: read the current state, and start a watch at the next revision.
    /// </exception>
    /// <exception cref="RequestRefusedException">The user lacks the permission, or the server rejected its password.</exception>
    public IAsyncEnumerable<WatchBatch> WatchRangeAsync(
        KeyRange range, WatchOptions? options = null, CancellationToken cancellationToken = default) =>
        _scope.LimitAsync(FollowAsync(range, options, cancellationToken));

    /// <summary>Returns whether a failure means that the client has no access, and that a new sign-in cannot change that.</summary>
    internal bool IsAccessLost(CoordinationException failure) =>
        failure.Error == CoordinationError.PermissionDenied
        || (failure.Error == CoordinationError.Unauthenticated
            && !(_authenticator.HasUser && CallFailure.IsTokenRejected(new Status(StatusCode.Unauthenticated, failure.Message))));

    private async IAsyncEnumerable<WatchBatch> FollowAsync(
        KeyRange range, WatchOptions? options, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        options ??= WatchOptions.Default;
        ArgumentOutOfRangeException.ThrowIfNegative(options.StartRevision, nameof(options));
        var progress = new WatchProgress(_prefix, options.StartRevision);
        using var active = _telemetry.BeginWatch();
        using var discovery = _members?.BeginWatch();
        var backoff = new Backoff(ReconnectDelayMin, ReconnectDelayMax, _time);
        var isTokenFresh = false;
        var isBroken = options.ReadTimestamp > 0 && Stopwatch.GetElapsedTime(options.ReadTimestamp) > RestartMin;
        ulong? cluster = null;
        while (true)
        {
            await (_zones?.WaitAsync(cancellationToken) ?? Task.CompletedTask).ConfigureAwait(false);
            var endpoint = _endpoints.Choose();
            progress.Restart();
            var request = Request(range, options, progress.NextRevision);
            var (stream, reason) = await OpenStreamAsync(endpoint, request, cancellationToken).ConfigureAwait(false);
            using var opened = stream;
            if ((options.IsUrgent || _areAllUrgent) && _endpoints.All.Count > 1)
            {
                stream?.StartProbing(_authenticator);
            }

            CoordinationException? refusal = null;
            while (stream is not null && await stream.ReadNextAsync().ConfigureAwait(false) is { } response)
            {
                if (response.Canceled)
                {
                    refusal = FindRefusal(response) is { } found ? DeniedAccess.Explain(found, _userName, request) : null;
                    reason = response.CancelReason.Length > 0 ? response.CancelReason : null;
                    break;
                }

                _endpoints.ReportAnswer(endpoint);
                backoff.Reset();
                if (response.Created)
                {
                    if (isBroken
                        && await FindLossAsync(range, options, progress, cluster, response.Header, cancellationToken).ConfigureAwait(false)
                            is { } loss)
                    {
                        refusal = loss as CompactedException;
                        reason = loss.Message;
                        break;
                    }

                    if (isBroken)
                    {
                        // The member may have been replaced.
                        _members?.Refresh();
                    }

                    isTokenFresh = false;
                    isBroken = false;
                    cluster = response.Header.ClusterId;
                    progress.Created(response.Header.Revision);
                    continue;
                }

                foreach (var batch in progress.Accept(response))
                {
                    _telemetry.Instruments.WatchEvents.Add(batch.Events.Count);
                    yield return batch;
                }

                if (options.ShowsProgress && response.Events.Count == 0)
                {
                    yield return new WatchBatch(progress.NextRevision - 1, []);
                }
            }

            if (!isTokenFresh && stream is not null && IsAboutTheUser(stream, refusal) && _authenticator.Forget(stream.Headers))
            {
                // Only once: the next stream uses a new token.
                isTokenFresh = true;
                continue;
            }

            if (refusal is not null)
            {
                throw refusal;
            }

            isBroken = true;
            _endpoints.ReportFailure(endpoint, reason ?? stream!.Failure);
            _telemetry.WatchBroke(endpoint.Address, progress.NextRevision);
            if (options.EndsWhenDeclined && (stream is { IsDeclined: true } || IsOutOfMemory(reason)))
            {
                throw new RequestRefusedException(CoordinationError.Failed, reason ?? stream!.Failure, cause: null);
            }

            await backoff.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>
    /// Returns an exception if the store lacks the history that the watch continues, or if no server responds; otherwise null. A member
    /// that lags behind also has a lower revision, so a linearizable read decides.
    /// </summary>
    private async Task<CoordinationException?> FindLossAsync(
        KeyRange range, WatchOptions options, WatchProgress progress, ulong? cluster, Etcd.ResponseHeader now,
        CancellationToken cancellationToken)
    {
        try
        {
            var hasHistory = options.HasHistory ?? (async (_, token) => now.Revision >= progress.ReachedRevision
                || (await _keyValues.GetRangeAsync(range, OneKey, token).ConfigureAwait(false)).Revision >= progress.ReachedRevision);
            if ((cluster ?? now.ClusterId) == now.ClusterId
                && await hasHistory(progress.NextRevision - 1, cancellationToken).ConfigureAwait(false))
            {
                return null;
            }

            var reason = $"The store has come back without the history up to revision {progress.NextRevision - 1}. "
                + "It has lost its data, or was restored from an older backup.";
            return new CompactedException(null, reason, cause: null) { HasLostData = true };
        }
        catch (UnavailableException failure)
        {
            return failure;
        }
        catch (RequestRefusedException)
        {
            // If the user lost the permission, the server refuses the watch, too.
            return null;
        }
    }

    /// <summary>
    /// Returns whether a retry with a new token may succeed. Some etcd releases report a missing permission for an unknown token.
    /// </summary>
    private static bool IsAboutTheUser(WatchConnection stream, CoordinationException? refusal) =>
        stream.IsTokenRejected || refusal?.Error is CoordinationError.PermissionDenied or CoordinationError.Unauthenticated;

    private static bool IsOutOfMemory(string? reason) => reason is not null && CallFailure.IsOutOfWatchMemory(reason.Split(" desc = ")[^1]);

    /// <summary>Returns the exception for a watch that the server refused permanently; null when a retry may succeed.</summary>
    private static CoordinationException? FindRefusal(Etcd.WatchResponse response)
    {
        if (response.CompactRevision > 0)
        {
            return new CompactedException(
                response.CompactRevision, $"The changes before revision {response.CompactRevision} have been compacted.", cause: null);
        }

        // The reason is the text of a gRPC status.
        var reason = response.CancelReason;
        if (reason.StartsWith(StatusPrefix, StringComparison.Ordinal)
            && reason[StatusPrefix.Length..].Split(" desc = ", 2) is [var code, var detail]
            && Enum.TryParse(code, out StatusCode status) && !CallFailure.IsOutOfWatchMemory(detail)
            && CallFailure.KindOf(new RpcException(new Status(status, detail))) == FailureKind.Refused)
        {
            return CallFailure.Refusal(new Status(status, detail), cause: null);
        }

        if (reason.Contains("cannot span partitions", StringComparison.Ordinal))
        {
            return new RequestRefusedException(CoordinationError.NotSupported, reason, cause: null);
        }

        return reason.StartsWith("mvcc: ", StringComparison.Ordinal)
            ? new RequestRefusedException(CoordinationError.InvalidRequest, reason, cause: null)
            : null;
    }

    /// <summary>Opens a stream and requests the watch. Returns the stream, or the reason why the endpoint cannot be used.</summary>
    /// <exception cref="RequestRefusedException">The server rejected the user name or password.</exception>
    private async Task<(WatchConnection? Stream, string? Reason)> OpenStreamAsync(
        Endpoint endpoint, Etcd.WatchCreateRequest request, CancellationToken cancellationToken)
    {
        CallHeaders headers;
        try
        {
            headers = await _authenticator.HeadersAsync(endpoint, cancellationToken).ConfigureAwait(false);
        }
        catch (RpcException error) when (CallFailure.KindOf(error) == FailureKind.Refused)
        {
            throw CallFailure.Refusal(error.Status, error);
        }
        catch (RpcException error)
        {
            return (null, CallFailure.ReasonOf(error));
        }

        var stream = new WatchConnection(endpoint, headers, _time, cancellationToken);
        await stream.OpenAsync(request, _openMax).ConfigureAwait(false);
        return (stream, null);
    }

    private Etcd.WatchCreateRequest Request(KeyRange range, WatchOptions options, long startRevision)
    {
        var (start, end) = _prefix.Add(range);
        return new Etcd.WatchCreateRequest
        {
            Key = start,
            RangeEnd = end,
            StartRevision = startRevision,
            PrevKv = options.WithPrevious,
            Fragment = true,
            Filters = { options.DeletionsOnly ? WithoutPuts : [] },

            // Advances the revision to resume from while the keys do not change, so that it stays ahead of compactions. Progress requests
            // would be faster, but etcd before 3.4.25 and 3.5.8 can answer them ahead of pending events (etcd issue 15220), which a resumed
            // watch would then miss.
            ProgressNotify = true,
        };
    }
}
