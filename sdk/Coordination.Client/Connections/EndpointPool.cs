namespace Coordination.Client;

/// <summary>
/// The endpoints of a client and their health: the configured ones, and the members that it has discovered. An endpoint that failed is
/// avoided for a time that doubles with each consecutive failure, unless all endpoints are unhealthy. Endpoints in the zone of the client
/// come first. Thread-safe.
/// </summary>
internal sealed class EndpointPool : IDisposable
{
    /// <summary>The longest back-off; adding it to a time cannot overflow.</summary>
    private static readonly TimeSpan BackoffMax = TimeSpan.MaxValue / 2;

    private readonly Lock _lock = new();

    /// <summary>Includes former members, because calls can still use their connections.</summary>
    private readonly Dictionary<Uri, PooledEndpoint> _known = [];
    private readonly ClusterOutage _outage;
    private readonly CoordinationClientOptions _options;
    private readonly EndpointSelection _selection;
    private readonly TimeSpan _backoffMin;
    private readonly TimeSpan _backoffMax;
    private readonly TimeProvider _time;
    private readonly Telemetry _telemetry;
    private readonly long _began;
    private PooledEndpoint[] _used;
    private volatile IReadOnlyList<Endpoint> _all;
    private string? _cluster;
    private int _first;
    private long _failures;
    private bool _isDisposed;

    public EndpointPool(CoordinationClientOptions options, Telemetry telemetry)
    {
        (_options, _telemetry) = (options, telemetry);
        Seeds = [.. options.ReadEndpoints([]).Distinct()];
        Pin = new ClusterPin(Seeds.Count) { IsOn = Seeds.Count > 1 };
        _used = [.. Seeds.Select(GetOrAddLocked)];
        _all = [.. _used.Select(static used => used.Endpoint)];
        _selection = options.EndpointSelection;
        _backoffMin = options.EndpointBackoffMin;
        _backoffMax = options.EndpointBackoffMax < BackoffMax ? options.EndpointBackoffMax : BackoffMax;
        _outage = new ClusterOutage(options.RequestTimeout, options.AttemptTimeout, _backoffMax);
        _time = options.TimeProvider;
        _began = _time.GetTimestamp();
    }

    private TimeSpan Now => _time.GetElapsedTime(_began);

    /// <summary>Gets a value that indicates whether no endpoint has responded for so long that retries are pointless.</summary>
    public bool IsOutageKnown
    {
        get
        {
            lock (_lock)
            {
                return _outage.IsKnown(Now);
            }
        }
    }

    /// <summary>Gets the last failure of an endpoint; null after a response.</summary>
    public string? LastFailure => _outage.LastFailure;

    /// <summary>Gets a value that indicates whether an endpoint in the client's zone has responded, and has not failed since.</summary>
    public bool HasNear
    {
        get
        {
            lock (_lock)
            {
                return FindNearLocked() is not null;
            }
        }
    }

    /// <summary>Gets the choice of the cluster.</summary>
    public ClusterPin Pin { get; }

    /// <summary>Gets the configured addresses. They stay endpoints, because a restored cluster can return there.</summary>
    public IReadOnlyList<Uri> Seeds { get; }

    /// <summary>Gets the current endpoints, the configured ones first.</summary>
    public IReadOnlyList<Endpoint> All => _all;

    /// <summary>Returns a current or former endpoint.</summary>
    public Endpoint Get(Uri address)
    {
        lock (_lock)
        {
            return _known[address].Endpoint;
        }
    }

    /// <summary>
    /// Returns the endpoint for the next call: a healthy one, or the one that failed longest ago, so that a call's attempts reach them all.
    /// </summary>
    /// <param name="preferred">The endpoint to use if it is healthy.</param>
    public Endpoint Choose(Endpoint? preferred = null)
    {
        lock (_lock)
        {
            var now = Now;
            if (preferred is not null && _known[preferred.Address] is { HasLeft: false } wanted && wanted.AvoidedUntil <= now)
            {
                return preferred;
            }

            var chosen = _first;
            var hasNear = FindNearLocked() is not null;
            for (var step = 0; step < _used.Length; step++)
            {
                var candidate = (_first + step) % _used.Length;
                if (hasNear ? _used[candidate].IsNear : IsUsableLocked(_used[candidate], now))
                {
                    chosen = candidate;
                    break;
                }

                if (_used[candidate].LastFailure < _used[chosen].LastFailure)
                {
                    chosen = candidate;
                }
            }

            _first = _selection == EndpointSelection.Sticky ? chosen : (chosen + 1) % _used.Length;
            return _used[chosen].Endpoint;
        }
    }

    /// <summary>Returns all addresses for a caller that tries them in turn, beginning with that of <see cref="Choose"/>.</summary>
    public List<Uri> Rank(Endpoint? preferred)
    {
        var first = Choose(preferred);
        lock (_lock)
        {
            return
            [
                .. _used.OrderBy(used => (used.Endpoint != first, used.HasLeft, !used.IsNear, used.LastFailure))
                    .Select(static used => used.Endpoint.Address),
            ];
        }
    }

    /// <summary>Returns an endpoint in the client's zone; null if there is none, or if an address is one.</summary>
    public Endpoint? FindNearer(Uri address)
    {
        lock (_lock)
        {
            return _known[address].IsNear ? null : FindNearLocked()?.Endpoint;
        }
    }

    /// <summary>Records whether an endpoint is in the client's zone. It is then preferred until it fails.</summary>
    public void SetNear(Endpoint endpoint, bool isNear)
    {
        lock (_lock)
        {
            _known[endpoint.Address].IsNear = isNear;
        }
    }

    /// <summary>Records the current members. If they have changed, checks which member each endpoint reaches.</summary>
    public void SetMemberIds(IReadOnlyList<string> members)
    {
        if (Pin.SetMembers(members) && Pin.IsOn)
        {
            IdentifyOthers(known: null);
        }
    }

    /// <summary>Replaces the discovered endpoints. Returns whether they have changed.</summary>
    /// <param name="members">The addresses of the members.</param>
    /// <param name="source">The endpoint that has listed them.</param>
    /// <param name="cluster">The id of its cluster.</param>
    public bool SetMembers(IReadOnlyList<Uri> members, Uri source, string cluster)
    {
        lock (_lock)
        {
            if (_isDisposed)
            {
                return false;
            }

            PooledEndpoint[] used = [.. Seeds.Union(members).Select(GetOrAddLocked)];
            foreach (var (address, known) in _known)
            {
                known.SetListed(members.Contains(address));
            }

            if (used.SequenceEqual(_used))
            {
                return false;
            }

            IReadOnlyList<Endpoint> all = [.. used.Select(static each => each.Endpoint)];
            Pin.StartWith(cluster);
            Pin.SetEndpointCount(used.Length);
            (_first, _used, _all) = (Math.Max(0, Array.IndexOf(used, _used[_first])), used, all);
        }

        IdentifyOthers(source);
        return true;
    }

    /// <summary>Returns whether a call may send a request. False during a long outage in which requests would only time out.</summary>
    public bool TryBegin()
    {
        // Without a failure, no call needs the lock.
        if (_outage.LastFailure is null)
        {
            return true;
        }

        lock (_lock)
        {
            return _outage.TryBegin(Now);
        }
    }

    /// <summary>Marks an endpoint as healthy after a response, even if that was an error.</summary>
    public void ReportAnswer(Endpoint endpoint) => NoteAnswer(endpoint.Address)?.Invoke();

    /// <summary>Like <see cref="ReportAnswer"/>, but returns the log entry for another thread; null for none.</summary>
    public Action? NoteAnswer(Uri address)
    {
        lock (_lock)
        {
            _outage.End();
            return _known[address] is { Failures: > 0 } known && known.Recover(Now) is { } outage ? Describe(address, outage) : null;
        }

        Action Describe(Uri endpoint, TimeSpan outage) => () => _telemetry.EndpointRespondsAgain(endpoint, outage);
    }

    /// <summary>Marks an endpoint as unhealthy, because it did not respond or cannot serve.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="reason">The reason, for the log.</param>
    /// <param name="duration">How long a caller waited for the endpoint; zero if that is not known.</param>
    public void ReportFailure(Endpoint endpoint, string reason, TimeSpan duration = default) =>
        NoteFailure(endpoint.Address, reason, duration)?.Invoke();

    /// <summary>Like <see cref="ReportFailure"/>, but returns the log entry for another thread; null for none.</summary>
    public Action? NoteFailure(Uri address, string reason, TimeSpan duration)
    {
        lock (_lock)
        {
            var (known, now) = (_known[address], Now);
            known.Endpoint.OnFailure(duration);
            _outage.Fail(now, $"{address}: {reason}", duration);
            (known.IsNear, known.LastFailure) = (false, ++_failures);
            if (known.AvoidedUntil > now && known.Failures > 0)
            {
                // Concurrent calls that fail for the same reason count as one failure.
                return null;
            }

            var backoff = Backoff.GetLimit(_backoffMin, _backoffMax, known.Failures);
            var isFirstFailure = known.Fail(now, backoff, reason.Contains(ClusterCheck.OtherCluster, StringComparison.Ordinal));

            // The next call uses another endpoint, even after the back-off.
            _first = _used[_first] == known ? (_first + 1) % _used.Length : _first;
            return () => _telemetry.EndpointFailed(address, reason, isFirstFailure, backoff);
        }
    }

    public void Dispose()
    {
        lock (_lock)
        {
            _isDisposed = true;
        }

        foreach (var known in _known.Values)
        {
            known.Endpoint.Dispose();
        }
    }

    private void OnPinned(Uri endpoint)
    {
        var cluster = Pin.Name!;
        if (Interlocked.Exchange(ref _cluster, cluster) is { } former && former != cluster)
        {
            _ = Task.Run(() => _telemetry.ClusterChanged(former, cluster, endpoint));
        }

        IdentifyOthers(endpoint);
    }

    /// <summary>Finds the cluster's other endpoints while it is alive. The one in use may not return after a restore.</summary>
    private void IdentifyOthers(Uri? known)
    {
        foreach (var endpoint in _all.Where(endpoint => endpoint.Address != known))
        {
            _ = Task.Run(async () =>
            {
                if (await endpoint.IdentifyAsync().ConfigureAwait(false) is { } foreign)
                {
                    _telemetry.EndpointFailed(endpoint.Address, foreign, isFirstFailure: true, TimeSpan.Zero);
                }
            });
        }
    }

    private PooledEndpoint GetOrAddLocked(Uri address) =>
        _known.GetValueOrDefault(address) ?? (_known[address] = new PooledEndpoint(new Endpoint(address, _options, Pin, OnPinned)));

    private PooledEndpoint? FindNearLocked() => Array.Find(_used, static used => used is { IsNear: true, HasLeft: false });

    /// <summary>The configured address of a former member gets calls only when all members have failed.</summary>
    private bool IsUsableLocked(PooledEndpoint endpoint, TimeSpan now) =>
        endpoint.AvoidedUntil <= now && !(endpoint.HasLeft && Array.Exists(_used, static used => used is { HasLeft: false, Failures: 0 }));
}
