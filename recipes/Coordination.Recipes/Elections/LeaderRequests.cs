namespace Coordination.Recipes;

/// <summary>Counts the running requests of one leadership, so that a planned resignation can wait for them. Thread-safe.</summary>
internal sealed class LeaderRequests(Leadership leadership)
{
    private readonly Lock _lock = new();
    private readonly TaskCompletionSource _finished = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _running;
    private bool _isClosed;

    public Leadership Leadership => leadership;

    /// <summary>Begins a request. Returns false if the leadership has ended or is about to. Otherwise call <see cref="Leave"/>.</summary>
    public bool TryEnter()
    {
        lock (_lock)
        {
            var isOpen = !_isClosed && !leadership.IsLost;
            _running += isOpen ? 1 : 0;
            return isOpen;
        }
    }

    public void Leave()
    {
        lock (_lock)
        {
            _running--;
            CompleteLocked();
        }
    }

    /// <summary>Refuses new requests. Returns a task that completes when the running ones have ended.</summary>
    public Task CloseAsync()
    {
        lock (_lock)
        {
            _isClosed = true;
            CompleteLocked();
            return _finished.Task;
        }
    }

    private void CompleteLocked()
    {
        if (_isClosed && _running == 0)
        {
            _finished.TrySetResult();
        }
    }
}
