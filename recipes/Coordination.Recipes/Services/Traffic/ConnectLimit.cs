namespace Coordination.Recipes;

/// <summary>
/// The timeout of a connection attempt. It runs in steps, and a pause of the caller's process or machine counts as one. A plain timer would
/// expire before the caller has seen the accepted connection, which would eject good instances and make their addresses suspect.
/// </summary>
internal sealed class ConnectLimit : IDisposable
{
    private const int Steps = 4;

    private readonly CancellationTokenSource _source;
    private readonly ITimer _timer;
    private readonly TimeSpan _step;
    private int _steps;

    public ConnectLimit(TimeSpan limit, TimeProvider time, CancellationToken cancellationToken)
    {
        _source = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _step = limit == Timeout.InfiniteTimeSpan ? limit : limit / Steps;
        _timer = time.CreateTimer(_ => EndStep(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _timer.Change(_step, Timeout.InfiniteTimeSpan);
    }

    public CancellationToken Token => _source.Token;

    /// <inheritdoc/>
    public void Dispose()
    {
        _timer.Dispose();
        _source.Dispose();
    }

    private void EndStep()
    {
        try
        {
            if (++_steps < Steps)
            {
                _timer.Change(_step, Timeout.InfiniteTimeSpan);
            }
            else
            {
                _source.Cancel();
            }
        }
        catch (ObjectDisposedException)
        {
            // The attempt has ended in the meantime.
        }
    }
}
