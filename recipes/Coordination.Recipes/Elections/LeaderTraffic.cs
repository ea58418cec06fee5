namespace Coordination.Recipes;

/// <summary>
/// Connects a <see cref="LeaderService"/> with the registered instances of its host. They are candidates while they accept requests, and
/// announce each leadership. The service calls it from one loop; the middleware of <c>Coordination.AspNetCore</c> reads
/// <see cref="Requests"/> on any thread.
/// </summary>
/// <param name="services">The registrations.</param>
/// <param name="handoverTimeout">How long a planned resignation waits for running requests.</param>
internal sealed class LeaderTraffic(IReadOnlyList<RegistrationService> services, TimeSpan handoverTimeout)
{
    /// <summary>
    /// How long requests are still accepted after the leadership announcement is withdrawn. Callers see the withdrawal in this time, so few
    /// requests are refused. This matters for requests whose body cannot be resent.
    /// </summary>
    private static readonly TimeSpan Notice = TimeSpan.FromMilliseconds(100);

    private ServiceRegistration[] _registrations = [];
    private volatile LeaderRequests? _requests;

    /// <summary>Gets the requests of the latest leadership; null before the first one.</summary>
    public LeaderRequests? Requests => _requests;

    /// <summary>Campaigns whenever the instances accept requests, until this process leads.</summary>
    /// <param name="campaign">The campaign. It gets the id of the instance, or null if none is registered.</param>
    /// <param name="cancellationToken">Cancels the campaign.</param>
    public async Task<Leadership> CampaignAsync(
        Func<string?, CancellationToken, Task<Leadership>> campaign, CancellationToken cancellationToken)
    {
        var registered = Task.WhenAll(services.Select(static service => service.Registered));
        _registrations = [.. (await registered.WaitAsync(cancellationToken).ConfigureAwait(false)).OfType<ServiceRegistration>()];
        while (true)
        {
            await Task.WhenAll(_registrations.Select(one => one.WaitUntilUsableAsync(true, cancellationToken))).ConfigureAwait(false);
            using var attempt = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            var watching = CancelWhenUnusableAsync(attempt);
            try
            {
                return await campaign(_registrations.FirstOrDefault()?.Instance.Id, attempt.Token).ConfigureAwait(false);
            }
            catch (OperationCanceledException) when (attempt.IsCancellationRequested && !cancellationToken.IsCancellationRequested)
            {
                // An instance is critical or draining.
            }
            finally
            {
                await attempt.CancelAsync().ConfigureAwait(false);
                await watching.ConfigureAwait(false);
            }
        }
    }

    /// <summary>Announces a leadership, and cancels <paramref name="end"/> when its last request has ended.</summary>
    /// <param name="leadership">The leadership.</param>
    /// <param name="end">Ends the work of the leader. If the service cancels it, there is no time for requests.</param>
    /// <param name="stopping">Cancelled when the host stops.</param>
    public async Task ServeAsync(Leadership leadership, CancellationTokenSource end, CancellationToken stopping)
    {
        var requests = _requests = new LeaderRequests(leadership);
        using var resign = CancellationTokenSource.CreateLinkedTokenSource(end.Token, stopping, leadership.HandoverToken);
        var watching = CancelWhenUnusableAsync(resign);
        await ChangeAsync(registration => registration.AnnounceLeadershipAsync(leadership, resign.Token)).ConfigureAwait(false);
        await watching.ConfigureAwait(false);

        // 1. Callers stop sending. 2. Late requests are refused, and are sent again. 3. Running requests end. 4. The service resigns.
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(end.Token);
        limit.CancelAfter(handoverTimeout);
        await ChangeAsync(registration => registration.WithdrawLeadershipAsync(limit.Token)).ConfigureAwait(false);
        await Task.Delay(Notice, limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await requests.CloseAsync().WaitAsync(limit.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await end.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Completes when the source is cancelled, by this method or by its owner.</summary>
    private async Task CancelWhenUnusableAsync(CancellationTokenSource source)
    {
        var waits = _registrations.Select(registration => registration.WaitUntilUsableAsync(false, source.Token));
        await Task.WhenAny([.. waits, Task.Delay(Timeout.InfiniteTimeSpan, source.Token)]).ConfigureAwait(false);
        await source.CancelAsync().ConfigureAwait(false);
    }

    /// <summary>Ignores failures: a registration repeats a refused write by itself, and an ended one needs no change.</summary>
    private async Task ChangeAsync(Func<ServiceRegistration, Task> change) =>
        await Task.WhenAll(_registrations.Select(async registration => await change(registration).ConfigureAwait(false)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
}
