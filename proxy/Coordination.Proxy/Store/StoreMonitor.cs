using System.Diagnostics.Metrics;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy;

/// <summary>
/// Probes the members of the store's cluster and updates the member list. It only runs if the proxy forwards connections to the store. One
/// loop.
/// </summary>
internal sealed class StoreMonitor : BackgroundService
{
    public static readonly TimeSpan Interval = TimeSpan.FromSeconds(2);

    /// <summary>The timeout for the member list. Probes wait for it.</summary>
    private static readonly TimeSpan ListMax = TimeSpan.FromSeconds(1);

    /// <summary>The member list is read every so many rounds, and in every round until it is known.</summary>
    private const int RoundsPerList = 5;

    private readonly CoordinationProxyOptions _options;
    private readonly StoreClient _store;
    private readonly StoreMembers _members;
    private readonly StoreProbe _probe;
    private readonly TimeProvider _time;

    public StoreMonitor(
        IOptions<CoordinationProxyOptions> options, StoreClient store, StoreMembers members, StoreProbe probe, IMeterFactory meters,
        TimeProvider time)
    {
        _options = options.Value;
        _store = store;
        _members = members;
        _probe = probe;
        _time = time;
        if (_options.StoreListen.Count > 0)
        {
            var meter = meters.Create(ProxyMetrics.MeterName);
            meter.CreateObservableGauge(
                "coordination_proxy_store_member_up", () => Measure(member => member.IsHealthy ? 1 : 0), null,
                "Whether a member of the store's cluster is healthy.");
            meter.CreateObservableGauge(
                "coordination_proxy_store_member_connections", () => Measure(member => member.Connections.Value), null,
                "Open client connections to a member of the store's cluster.");
        }
    }

    /// <summary>Runs one round.</summary>
    /// <param name="isListed">Whether to read the member list.</param>
    /// <param name="cancellationToken">Cancels the round.</param>
    public async Task RoundAsync(bool isListed, CancellationToken cancellationToken)
    {
        var all = _members.All;
        await Task.WhenAll(all.Select(async member =>
            _members.RecordProbe(member, await _probe.FindProblemAsync(member, _store.Client.PinnedCluster, cancellationToken))));
        _members.CloseUnhealthy();
        if (isListed || !all.Any(member => member.IsListed))
        {
            await UpdateListAsync(cancellationToken);
        }
    }

    /// <inheritdoc/>
    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_options.StoreListen.Count == 0)
        {
            return;
        }

        using var timer = new PeriodicTimer(Interval, _time);
        var round = 0;
        do
        {
            await RoundAsync(round++ % RoundsPerList == 0, stoppingToken);
        }
        while (await timer.WaitForNextTickAsync(stoppingToken));
    }

    private async Task UpdateListAsync(CancellationToken cancellationToken)
    {
        using var limit = new CancellationTokenSource(ListMax, _time);
        using var linked = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var urls = (await _store.Client.ListMembersAsync(linked.Token)).Select(FindUrl).OfType<Uri>().ToList();
            if (urls.Count > 0)
            {
                _members.UpdateList(urls);
            }
        }
        catch (Exception failure) when (failure is CoordinationException
            || (failure is OperationCanceledException && !cancellationToken.IsCancellationRequested))
        {
            // Keep the known members until the store responds.
        }
    }

    /// <summary>
    /// Returns the client URL of a member; null if it cannot be used. Learners reject most requests, and members that never started have no
    /// URL. The scheme must be that of the settings, so that TLS connections are never forwarded without TLS.
    /// </summary>
    private Uri? FindUrl(ClusterMember member) => member.IsLearner
        ? null
        : member.ClientUrls
            .Select(text => Uri.TryCreate(text, UriKind.Absolute, out var url) ? url : null)
            .FirstOrDefault(url => url is not null && url.Scheme == _options.Coordinators[0].Scheme);

    private IEnumerable<Measurement<int>> Measure(Func<StoreMember, int> value) => _members.All.Select(
        member => new Measurement<int>(value(member), new KeyValuePair<string, object?>("member", member.Name)));
}
