using System.Diagnostics;
using System.Net;
using Orleans.Messaging;
using Orleans.Runtime;

namespace Coordination.Orleans;

/// <summary>Finds the gateways for clients: the active silos that accept them. Thread-safe.</summary>
/// <param name="store">The keys of the cluster.</param>
/// <param name="interval">The interval at which clients read the list.</param>
/// <param name="startWait">How long the client's start waits for the store and for the first gateway.</param>
internal sealed class CoordinationGatewayListProvider(ProviderStore store, TimeSpan interval, TimeSpan startWait = default)
    : IGatewayListProvider
{
    private static readonly TimeSpan StartPause = TimeSpan.FromMilliseconds(500);

    /// <summary>The time that a stopping silo can need to leave the list: the default shutdown timeout of its host.</summary>
    private static readonly TimeSpan StopMax = TimeSpan.FromSeconds(30);

    private readonly Lock _lock = new();

    /// <summary>The gateways of the last <see cref="StopMax"/>, and when each was last listed. The URL contains the generation.</summary>
    private readonly Dictionary<Uri, long> _listed = [];
    private volatile bool _hasRestartedGateway;

    /// <summary>Gets how long Orleans avoids an address that has announced its stop. Orleans reads this after each list.</summary>
    /// <remarks>
    /// If this time ends while the silo is still listed, Orleans forgets the announcement. It then closes the connection as soon as the
    /// silo leaves the list, and loses the responses of running calls. So the time is short only when a new silo has such an address.
    /// </remarks>
    public TimeSpan MaxStaleness => _hasRestartedGateway || interval > StopMax ? interval : StopMax;

    /// <inheritdoc/>
    [Obsolete("Orleans always reads the list again.")]
    public bool IsUpdatable => true;

    /// <inheritdoc/>
    public async Task InitializeGatewayListProviderAsync(CancellationToken cancellationToken = default)
    {
        if (startWait == TimeSpan.Zero)
        {
            return;
        }

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(startWait);
        try
        {
            while (await Retry.UntilAnsweredAsync(GetGatewaysAsync, limit.Token).ConfigureAwait(false) is [])
            {
                await Task.Delay(Backoff.Spread(StartPause), limit.Token).ConfigureAwait(false);
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // Orleans reads the list next, and reports why it has no gateway.
        }
    }

    /// <inheritdoc/>
    public async Task<IList<Uri>> GetGatewaysAsync(CancellationToken cancellationToken = default)
    {
        var snapshot = await store.ReadMembershipAsync(cancellationToken).ConfigureAwait(false);
        List<Uri> gateways =
        [
            .. from entry in snapshot.Entries.Select(static entry => entry.Item1)
               where entry.Status == SiloStatus.Active && entry.ProxyPort > 0
               let address = new IPEndPoint(entry.SiloAddress.Endpoint.Address, entry.ProxyPort)
               select SiloAddress.New(address, entry.SiloAddress.Generation).ToGatewayUri(),
        ];
        Record(gateways);
        return gateways;
    }

    /// <inheritdoc/>
    [Obsolete("Use the overload with a cancellation token.")]
    public Task InitializeGatewayListProvider() => InitializeGatewayListProviderAsync(CancellationToken.None);

    /// <inheritdoc/>
    [Obsolete("Use the overload with a cancellation token.")]
    public Task<IList<Uri>> GetGateways() => GetGatewaysAsync(CancellationToken.None);

    private void Record(List<Uri> gateways)
    {
        lock (_lock)
        {
            _hasRestartedGateway = gateways.Except(_listed.Keys).Any(added => _listed.Keys.Any(old => old.Authority == added.Authority));
            gateways.ForEach(gateway => _listed[gateway] = Stopwatch.GetTimestamp());
            foreach (var (gone, _) in _listed.Where(static gateway => Stopwatch.GetElapsedTime(gateway.Value) > StopMax).ToList())
            {
                _listed.Remove(gone);
            }
        }
    }
}
