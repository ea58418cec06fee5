using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Proxies;
using Coordination.WebConsole.Sessions;

namespace Coordination.WebConsole.Cluster;

/// <summary>Reads services, jobs, queues and the reports of proxies for the first page, with small responses.</summary>
internal sealed class WorkloadSource(HttpApi http, EtcdApi etcd, RecipeApi recipes, ProxyApi proxies, Session session) : IWorkloadSource
{
    /// <summary>Jobs and locks have many keys, so they are read less often than the page is refreshed.</summary>
    private static readonly TimeSpan LargeReadInterval = TimeSpan.FromSeconds(10);

    private readonly Dictionary<string, (IReadOnlyList<StoredKey> Keys, long ReadAt)> _largeReads = [];

    /// <summary>Gets or sets the token that cancels the current refresh.</summary>
    public CancellationToken Refresh { get; set; }

    /// <summary>Gets the number of healthy services that the last list has left out.</summary>
    public long OmittedServices { get; private set; }

    public async Task<IReadOnlyList<ServiceSummary>> ListServicesAsync()
    {
        var list = await CallAsync(token => recipes.GetFirstServicesAsync(ClusterReader.RowsMax, token));
        OmittedServices = list.Omitted;
        return [.. list.Services.Select(static service => service.ToSummary())];
    }

    public async Task<IReadOnlyList<(string Queue, long Dead)>> ListDeadLettersAsync() =>
        [.. (await CallAsync(ListQueuesAsync)).Queues.Select(static queue => (queue.Name, queue.Dead))];

    public async Task<IReadOnlyList<UnstableElection>> ListUnstableElectionsAsync()
    {
        var from = DateTimeOffset.UtcNow - UnstableElection.Period;
        var found = await CallAsync(
            token => recipes.ListTimelinesAsync(UnstableElection.Prefix, from, UnstableElection.AbnormalMin, string.Empty, token));
        return [.. found.Names.Select(static one => new UnstableElection(one.Name, one.Abnormal, one.Failed, one.LastAbnormal))];
    }

    public Task<IReadOnlyList<string>> ListReadablePrefixesAsync() =>
        Task.FromResult<IReadOnlyList<string>>([.. session.Readable.Where(static one => one.IsPrefix).Select(static one => one.Name)]);

    public async Task<IReadOnlyList<StoredKey>> ReadAsync(string prefix, int limit)
    {
        if (!session.CanRead(KeyRange.Prefix(prefix)))
        {
            throw new NotCheckedException(NotCheckedException.NoPermission);
        }

        if (prefix == WorkloadState.SummaryPrefix)
        {
            return proxies.SummaryKeys;
        }

        if (_largeReads.TryGetValue(prefix, out var known) && Environment.TickCount64 - known.ReadAt < LargeReadInterval.TotalMilliseconds)
        {
            return known.Keys;
        }

        var found = await CallAsync(token => etcd.RangeAsync(KeyRange.Prefix(prefix), limit, cancellationToken: token));
        IReadOnlyList<StoredKey> keys = [.. found.Kvs.Select(static key => key.ToStored())];
        if (prefix == JobRun.Prefix || prefix.StartsWith(ContendedLock.Prefix, StringComparison.Ordinal))
        {
            _largeReads[prefix] = (keys, Environment.TickCount64);
        }

        return keys;
    }

    private async Task<ListQueuesResponse> ListQueuesAsync(CancellationToken cancellationToken)
    {
        try
        {
            return await http.SendAsync(
                HttpMethod.Get, "v1/queues?dead=true&limit=1000", null, ApiJson.Default.ListQueuesResponse, cancellationToken);
        }
        catch (ApiException unknown) when (unknown.Message.StartsWith("dead", StringComparison.Ordinal))
        {
            // An earlier release, which coordctl ui can show.
            return await http.SendAsync(HttpMethod.Get, "v1/queues", null, ApiJson.Default.ListQueuesResponse, cancellationToken);
        }
    }

    private async Task<T> CallAsync<T>(Func<CancellationToken, Task<T>> call)
    {
        var refresh = Refresh;
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(refresh);
        limit.CancelAfter(ClusterReader.PartTimeout);
        try
        {
            return await call(limit.Token);
        }
        catch (Exception failure) when (
            failure is OperationCanceledException or ApiException { NeedsSignIn: false } && !refresh.IsCancellationRequested)
        {
            throw new NotCheckedException(failure switch
            {
                ApiException { IsRefused: true } => NotCheckedException.NoPermission,
                ApiException { IsUnknownMethod: true } => NotCheckedException.NotSupported,
                _ => NotCheckedException.NoResponse,
            });
        }
    }
}
