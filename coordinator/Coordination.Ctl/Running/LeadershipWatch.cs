using System.Runtime.Versioning;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Running;

/// <summary>Sets the kill deadline of a program to the expiry of its leadership, and signals when the expiry is near.</summary>
[SupportedOSPlatform("linux")]
internal sealed class LeadershipWatch : IAsyncDisposable
{
    private readonly CancellationTokenSource _stop = new();
    private readonly CancellationTokenSource _ending = new();
    private readonly Task _loop;

    public LeadershipWatch(Leadership leadership, ProgramGroup group, TimeSpan timeToLive) =>
        _loop = FollowLeaseAsync(leadership, group, timeToLive);

    /// <summary>Gets a token that is cancelled when the program must stop without draining.</summary>
    public CancellationToken Ending => _ending.Token;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _loop.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _ending.Dispose();
    }

    /// <summary>
    /// While renewals succeed, more than half of the time to live remains. The program is stopped when only a fifth remains.
    /// </summary>
    private async Task FollowLeaseAsync(Leadership leadership, ProgramGroup group, TimeSpan timeToLive)
    {
        using var wake = CancellationTokenSource.CreateLinkedTokenSource(_stop.Token, leadership.LostToken);
        do
        {
            await Task.Delay(timeToLive / 30, wake.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            _stop.Token.ThrowIfCancellationRequested();
            if (leadership.Remaining < timeToLive / 5)
            {
                _ = _ending.CancelAsync();
            }
        }
        while (!leadership.IsLost && await group.TrySetDeadlineAsync(() => leadership.Remaining));

        if (leadership.IsLost)
        {
            _ = _ending.CancelAsync();
        }

        group.Kill();
    }
}
