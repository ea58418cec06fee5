using Coordination.Partitioning.Memory;

namespace Coordination.Api.Etcd;

/// <summary>
/// Limits the pending renewals of one stream to the memory that the member has. A few are always possible, so a shortage slows a stream
/// down, but never refuses a renewal. One thread enters, and another one leaves.
/// </summary>
/// <param name="call">The memory of the stream; null if it is not limited.</param>
internal sealed class RenewalWindow(CallMemory? call) : IDisposable
{
    /// <summary>The renewals that the memory of the stream itself covers.</summary>
    private const int Included = 2;

    private const int RenewalBytes = 2 << 10;

    private readonly SemaphoreSlim _free = new(Included);
    private readonly Reservation? _memory = call is null ? null : new Reservation(call.Memory, MemoryUse.Watch, call);
    private int _extra;

    /// <summary>Waits until another renewal may begin.</summary>
    public async ValueTask EnterAsync(CancellationToken cancellationToken)
    {
        // After a burst, the window shrinks by one place with each renewal.
        if (_extra > 0 && _free.CurrentCount > Included)
        {
            await _free.WaitAsync(cancellationToken).ConfigureAwait(false);
            _extra--;
            _memory?.TryResize(_extra * RenewalBytes);
        }

        if (_free.CurrentCount > 0 || _memory?.TryResize((_extra + 1) * RenewalBytes) == false)
        {
            await _free.WaitAsync(cancellationToken).ConfigureAwait(false);
        }
        else
        {
            _extra++;
        }
    }

    /// <summary>Called when the response to a renewal was sent.</summary>
    public void Leave() => _free.Release();

    public void Dispose()
    {
        _memory?.Dispose();
        _free.Dispose();
    }
}
