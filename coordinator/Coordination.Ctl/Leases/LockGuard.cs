using System.Runtime.Versioning;
using Coordination.Client;
using Coordination.Ctl.Running.Processes;
using Coordination.Recipes;

namespace Coordination.Ctl.Leases;

/// <summary>
/// Kills the program of a lock and its descendants if coordctl is killed, or is frozen until the lock is lost. After disposal, they can
/// outlive coordctl.
/// </summary>
[SupportedOSPlatform("linux")]
internal sealed class LockGuard(LockHandle handle, TimeSpan timeToLive) : IAsyncDisposable
{
    private readonly Guard _guard = Guard.ForDescendants();
    private readonly PeriodicTimer _timer = new(Durations.TimerDue(timeToLive / 30));
    private Task _following = Task.CompletedTask;

    public bool IsExpired => _guard.IsExpired;

    /// <summary>Waits until the guard works, and has its deadline.</summary>
    public async Task StartAsync()
    {
        await _guard.AwaitStartAsync();
        await TrySetDeadlineAsync();
        _following = FollowLeaseAsync();
    }

    public Task AddAsync(int program) => _guard.TryAddAsync(program);

    public async Task<bool> HasEndedAsync() => !await _guard.TryAddAsync(0);

    public async ValueTask DisposeAsync()
    {
        _timer.Dispose();
        await _following;
        await _guard.DismissAsync();
        _guard.Dispose();
    }

    private async Task FollowLeaseAsync()
    {
        var isGuarded = true;
        while (isGuarded && await _timer.WaitForNextTickAsync())
        {
            isGuarded = !handle.IsLost && await TrySetDeadlineAsync();
        }
    }

    /// <summary>The handle is lost a tenth of the TTL before the lease expires. So coordctl comes first if it can, and says why.</summary>
    private Task<bool> TrySetDeadlineAsync() => _guard.TrySetDeadlineAsync(() => handle.Remaining + (timeToLive / 25));
}
