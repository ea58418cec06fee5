namespace Coordination.Client;

/// <summary>
/// The endpoints of a client and their health. An endpoint that failed is avoided for a time that doubles with each consecutive failure,
/// unless all endpoints are unhealthy. Endpoints in the zone of the client come first. Thread-safe.
/// </summary>
internal sealed class EndpointPool : IDisposable
{
    /// <summary>The longest back-off; adding it to a time cannot overflow.</summary>
    private static readonly TimeSpan BackoffMax = TimeSpan.MaxValue / 2;

    private readonly Lock _lock = new();
    private readonly IReadOnlyList<Endpoint> _endpoints;
    private readonly Health[] _health;
    private readonly bool[] _isNear;
    private readonly EndpointOutage[] _outages;
    private readonly ClusterOutage _outage;
    private readonly EndpointSelection _selection;
    private readonly TimeSpan _backoffMin;
    private readonly TimeSpan _backoffMax;
    private readonly TimeProvider _time;
    private readonly Telemetry _telemetry;
    private readonly long _began;
    private int _first;
    private long _failures;

    public EndpointPool(CoordinationClientOptions options, Telemetry telemetry)
    {
        _telemetry = telemetry;
        Uri[] addresses = [.. options.ReadEndpoints([]).Distinct()];
        Pin = addresses.Length > 1 ? new ClusterPin(addresses.Length) : null;
        _endpoints = [.. addresses.Select(address => new Endpoint(address, options, Pin, IdentifyOthers))];
        _health = new Health[_endpoints.Count];
        _isNear = new bool[_endpoints.Count];
        _outages = [.. _endpoints.Select(_ => new EndpointOutage())];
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
                return _isNear.AsSpan().Contains(true);
            }
        }
    }

    /// <summary>Gets the choice of the cluster; null if there is only one endpoint.</summary>
    public ClusterPin? Pin { get; }

    /// <summary>Gets all endpoints.</summary>
    public IReadOnlyList<Endpoint> All => _endpoints;

    /// <summary>
    /// Returns the endpoint for the next call: a healthy one, or the one that failed longest ago, so that a call's attempts reach them all.
    /// </summary>
    /// <param name="preferred">The endpoint to use if it is healthy.</param>
    public Endpoint Choose(Endpoint? preferred = null)
    {
        lock (_lock)
        {
            var now = Now;
            if (preferred is not null && _health[IndexOfLocked(preferred)].AvoidedUntil <= now)
            {
                return preferred;
            }

            var chosen = _first;
            var hasNear = _isNear.AsSpan().Contains(true);
            for (var step = 0; step < _endpoints.Count; step++)
            {
                var candidate = (_first + step) % _endpoints.Count;
                if (hasNear ? _isNear[candidate] : _health[candidate].AvoidedUntil <= now)
                {
                    chosen = candidate;
                    break;
                }

                if (_health[candidate].LastFailure < _health[chosen].LastFailure)
                {
                    chosen = candidate;
                }
            }

            _first = _selection == EndpointSelection.Sticky ? chosen : (chosen + 1) % _endpoints.Count;
            return _endpoints[chosen];
        }
    }

    /// <summary>Records whether an endpoint is in the client's zone. It is then preferred until it fails.</summary>
    public void SetNear(Endpoint endpoint, bool isNear)
    {
        lock (_lock)
        {
            _isNear[IndexOfLocked(endpoint)] = isNear;
        }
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
    public void ReportAnswer(Endpoint endpoint)
    {
        TimeSpan? outage = null;
        lock (_lock)
        {
            _outage.End();
            var index = IndexOfLocked(endpoint);
            if (_health[index].Failures > 0)
            {
                outage = _outages[index].End(Now);
                _health[index] = default;
            }
        }

        if (outage is { } duration)
        {
            _telemetry.EndpointRespondsAgain(endpoint.Address, duration);
        }
    }

    /// <summary>Marks an endpoint as unhealthy, because it did not respond or cannot serve.</summary>
    /// <param name="endpoint">The endpoint.</param>
    /// <param name="reason">The reason, for the log.</param>
    /// <param name="duration">How long a caller waited for the endpoint; zero if that is not known.</param>
    public void ReportFailure(Endpoint endpoint, string reason, TimeSpan duration = default)
    {
        TimeSpan backoff;
        bool isFirstFailure;
        lock (_lock)
        {
            var index = IndexOfLocked(endpoint);
            ref var health = ref _health[index];
            _isNear[index] = false;
            var now = Now;
            _outage.Fail(now, $"{endpoint.Address}: {reason}", duration);
            health = health with { LastFailure = ++_failures };
            if (health.AvoidedUntil > now && health.Failures > 0)
            {
                // Concurrent calls that fail for the same reason count as one failure.
                return;
            }

            backoff = Backoff.GetLimit(_backoffMin, _backoffMax, health.Failures);
            health = new Health(health.Failures + 1, now + backoff, health.LastFailure);
            isFirstFailure = _outages[index].Fail(now);
            if (_first == index)
            {
                // The next call uses another endpoint, even after the back-off.
                _first = (index + 1) % _endpoints.Count;
            }
        }

        _telemetry.EndpointFailed(endpoint.Address, reason, isFirstFailure, backoff);
    }

    public void Dispose()
    {
        foreach (var endpoint in _endpoints)
        {
            endpoint.Dispose();
        }
    }

    /// <summary>Finds the cluster's other endpoints while it is alive. The one in use may not return after a restore.</summary>
    private void IdentifyOthers(Uri known)
    {
        foreach (var endpoint in _endpoints.Where(endpoint => endpoint.Address != known))
        {
            _ = endpoint.IdentifyAsync();
        }
    }

    private int IndexOfLocked(Endpoint endpoint)
    {
        for (var index = 0; index < _endpoints.Count; index++)
        {
            if (ReferenceEquals(_endpoints[index], endpoint))
            {
                return index;
            }
        }

        throw new ArgumentException($"{endpoint.Address} is not of this pool.", nameof(endpoint));
    }

    /// <param name="Failures">The number of consecutive failures.</param>
    /// <param name="AvoidedUntil">The end of the back-off on the pool's clock; zero for a healthy endpoint.</param>
    /// <param name="LastFailure">The position of its last failure among those of all endpoints.</param>
    private readonly record struct Health(int Failures, TimeSpan AvoidedUntil, long LastFailure);
}
