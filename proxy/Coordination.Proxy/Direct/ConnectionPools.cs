using System.Collections.Concurrent;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>The pool of each instance that had requests recently. Any thread.</summary>
internal sealed class ConnectionPools : IDisposable
{
    public static readonly TimeSpan SweepInterval = TimeSpan.FromSeconds(15);

    private readonly ConcurrentDictionary<string, ConnectionPool> _pools = new(StringComparer.Ordinal);
    private readonly CoordinationProxyOptions _options;
    private readonly ITimer _timer;
    private readonly Lock _lock = new();

    /// <summary>The pool that lost a connection last. All pools take turns.</summary>
    private IEnumerator<KeyValuePair<string, ConnectionPool>> _turn;

    public ConnectionPools(IOptions<CoordinationProxyOptions> options, TimeProvider time)
    {
        _options = options.Value;
        _timer = time.CreateTimer(_ => Sweep(isFinal: false), null, SweepInterval, SweepInterval);
        _turn = _pools.GetEnumerator();
        ConnectionPlaces.Instances.Exhausted += TryCloseIdle;
    }

    /// <summary>Returns the pool for the URL of an instance.</summary>
    public ConnectionPool Of(string address) =>
        _pools.GetOrAdd(address, static (address, options) => new ConnectionPool(new Uri(address), options), _options);

    /// <inheritdoc/>
    public void Dispose()
    {
        ConnectionPlaces.Instances.Exhausted -= TryCloseIdle;
        _timer.Dispose();
        Sweep(isFinal: true);
    }

    /// <summary>Frees a place. Otherwise, idle connections to some instances could prevent all connections to others.</summary>
    private bool TryCloseIdle()
    {
        lock (_lock)
        {
            for (var starts = 0; starts < 2; starts++)
            {
                while (_turn.MoveNext())
                {
                    if (_turn.Current.Value is { HasIdle: true } pool && pool.FindIdle() is { } connection)
                    {
                        connection.Close();
                        return true;
                    }
                }

                _turn = _pools.GetEnumerator();
            }

            return false;
        }
    }

    private void Sweep(bool isFinal)
    {
        foreach (var entry in _pools.Where(entry => entry.Value.Sweep(isFinal)))
        {
            _pools.TryRemove(entry);
        }
    }
}
