using System.Threading.RateLimiting;
using Grpc.Core;

namespace Coordination.Api.Access;

/// <summary>Counts the watches of one stream for its user's limits. Only the stream's session uses it.</summary>
internal sealed class UserWatches(UserLimits limits, string user) : IDisposable
{
    private readonly Stack<RateLimitLease?> _open = [];

    /// <inheritdoc cref="UserLimits.OpenStream"/>
    public IDisposable? OpenStream() => limits.OpenStream(user);

    /// <summary>Counts a watch. Returns the refusal if the user has reached the limit.</summary>
    public Status? Open()
    {
        // A permit that could not be stored would never be returned.
        _open.EnsureCapacity(_open.Count + 1);
        var (permit, refusal) = limits.OpenWatch(user);
        if (refusal is null)
        {
            _open.Push(permit);
        }

        return refusal;
    }

    /// <summary>Ends a watch.</summary>
    public void Close() => _open.Pop()?.Dispose();

    /// <summary>Counts bytes that were sent.</summary>
    public void OnSent(long bytes) => limits.OnBytes(user, bytes);

    /// <summary>Ends all watches.</summary>
    public void Dispose()
    {
        while (_open.TryPop(out var permit))
        {
            permit?.Dispose();
        }
    }
}
