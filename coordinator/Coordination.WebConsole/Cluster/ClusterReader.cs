using System.Globalization;
using System.Text;
using System.Text.Json.Serialization.Metadata;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Coordination.WebConsole.Proxies;
using Coordination.WebConsole.Sessions;

namespace Coordination.WebConsole.Cluster;

/// <summary>
/// Reads the state of the cluster with small responses. Only the node's own figures are required, so that the first page also works
/// without a majority.
/// </summary>
internal sealed class ClusterReader(HttpApi http, EtcdApi etcd, RecipeApi recipes, ProxyApi proxies, Session session)
{
    /// <summary>The number of services, leaders and locks that the page lists.</summary>
    public const int RowsMax = 5;

    public static readonly TimeSpan PartTimeout = TimeSpan.FromSeconds(4);

    private const int MembersMax = 100;
    private const int WaitersMax = 60;

    private readonly WorkloadSource _workload = new(http, etcd, recipes, proxies, session);

    public NodeLoad Load { get; } = new(http);

    public async Task<ClusterState> ReadAsync(CancellationToken cancellationToken)
    {
        var status = etcd.GetStatusAsync(cancellationToken);
        var members = etcd.GetMembersAsync(cancellationToken);
        await Task.WhenAll(status, members, Load.LoadAsync(cancellationToken));
        var state = new ClusterState { Status = await status, Members = await members, Figures = Load.Figures };
        await CompleteAsync(state, cancellationToken);
        return state;
    }

    /// <summary>Adds the parts that need a leader.</summary>
    private Task CompleteAsync(ClusterState state, CancellationToken cancellationToken)
    {
        async Task AddAsync(string part, Func<CancellationToken, Task> read)
        {
            using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
            limit.CancelAfter(PartTimeout);
            try
            {
                await read(limit.Token);
            }
            catch (ApiException missing) when (missing.IsRefused || missing.IsUnknownMethod)
            {
                // The user may not read this part, or etcd does not have it.
            }
            catch (Exception failure) when (
                failure is OperationCanceledException or ApiException { NeedsSignIn: false } && !cancellationToken.IsCancellationRequested)
            {
                state.Missing.Add(part);
            }
        }

        async Task AddWorkloadAsync()
        {
            _workload.Refresh = cancellationToken;
            (state.Workload, state.OmittedServices) = (await WorkloadState.ReadAsync(_workload), _workload.OmittedServices);
        }

        state.Workload = WorkloadState.Unknown(NotCheckedException.NoLeader);
        return state.Status.Leader == 0 ? Task.CompletedTask : Task.WhenAll(
            AddWorkloadAsync(),
            AddAsync("alarms", async limit => state.Alarms = await etcd.GetAlarmsAsync(limit)),
            AddAsync("partitions", async limit => state.Partitions = await GetAsync(
                Load.HasHistory && !state.SpansZones ? "partitions?limit=1" : "partitions", ApiJson.Default.ListPartitionsResponse, limit)),
            AddAsync("health checks", async limit => state.Doubting = await FindDoubtingAsync(limit)),
            AddAsync("elections", async limit => state.Elections = await WaiterList.FindAsync(
                etcd, session, WaiterList.Elections, WaitersMax, limit)),
            AddAsync("locks", async limit => state.Locks = await WaiterList.FindAsync(etcd, session, WaiterList.Locks, WaitersMax, limit)),
            AddAsync("proxy traffic", async limit => state.Proxies = await proxies.GetSummariesAsync(limit)));
    }

    private async Task<ulong[]> FindDoubtingAsync(CancellationToken cancellationToken)
    {
        var range = KeyRange.Prefix($"{CheckReports.Group}/");
        return !session.CanRead(range) ? [] :
        [
            .. from report in (await etcd.RangeAsync(range, MembersMax, cancellationToken: cancellationToken)).Kvs
               where Encoding.UTF8.GetString(report.Value).Split('\n').Contains(CheckReports.Doubt)
               let name = report.Key.AsMemory(CheckReports.Group.Length + 1)
               select ulong.TryParse(name.Span, NumberStyles.AllowHexSpecifier, CultureInfo.InvariantCulture, out var id) ? id : 0,
        ];
    }

    private Task<T> GetAsync<T>(string path, JsonTypeInfo<T> type, CancellationToken cancellationToken) =>
        http.SendAsync(HttpMethod.Get, $"v1/{path}", null, type, cancellationToken);
}
