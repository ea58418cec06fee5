using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;

namespace Coordination.Ctl.Doctor;

/// <summary>Reads services, jobs, queues and the reports of proxies from a member that has responded.</summary>
internal sealed class WorkloadSource(Connection connection, ServerEndpoint server) : IWorkloadSource
{
    private const int QueuesMax = 1_000;

    public async Task<IReadOnlyList<ServiceSummary>> ListServicesAsync() =>
    [
        .. (await CallAsync(static (calls, call) => new Services.ServicesClient(calls.Calls).ListNamesAsync(new() { Health = true }, call)))
            .Services.Select(static one => new ServiceSummary(one.Name, one.Instances, one.Unhealthy, one.HasElection, one.Leader)),
    ];

    public async Task<IReadOnlyList<(string Queue, long Dead)>> ListDeadLettersAsync() =>
    [
        .. (await CallAsync(
            static (calls, call) => new Queues.QueuesClient(calls.Calls).ListQueuesAsync(new() { Dead = true, Limit = QueuesMax }, call)))
            .Queues.Select(static queue => (queue.Name, (long)queue.Dead)),
    ];

    public async Task<IReadOnlyList<UnstableElection>> ListUnstableElectionsAsync()
    {
        var request = new ListTimelinesRequest
        {
            Prefix = UnstableElection.Prefix,
            From = StoredTime.Write(DateTimeOffset.UtcNow - UnstableElection.Period),
            MinAbnormal = UnstableElection.AbnormalMin,
        };
        var found = await CallAsync((calls, call) => new Timelines.TimelinesClient(calls.Calls).ListTimelinesAsync(request, call));
        return [.. found.Names.Select(static one => new UnstableElection(one.Name, one.Abnormal, one.Failed, one.LastAbnormal))];
    }

    public Task<IReadOnlyList<string>> ListReadablePrefixesAsync() => Access.OwnPermissions.ListReadablePrefixesAsync(connection);

    public async Task<IReadOnlyList<StoredKey>> ReadAsync(string prefix, int limit)
    {
        var (first, end) = Keys.KeyArguments.Range([prefix], isPrefix: true);
        var request = new RangeRequest { Key = first, RangeEnd = end, Limit = limit };
        return
        [
            .. (await CallAsync((calls, call) => new KV.KVClient(calls.Calls).RangeAsync(request, call))).Kvs.Select(static key =>
                new StoredKey(key.Key.ToStringUtf8(), key.Value.ToByteArray(), key.Lease, key.CreateRevision, key.ModRevision)),
        ];
    }

    private async Task<T> CallAsync<T>(Func<Client.Endpoint, CallOptions, AsyncUnaryCall<T>> call)
    {
        try
        {
            return await connection.CallAsync(server, call);
        }
        catch (RpcException failure)
        {
            throw new NotCheckedException(failure.StatusCode switch
            {
                StatusCode.PermissionDenied => NotCheckedException.NoPermission,
                StatusCode.Unimplemented => NotCheckedException.NotSupported,
                StatusCode.DeadlineExceeded => NotCheckedException.NoResponse,
                _ => $"the server refused the call ({ErrorText.Of(failure)})",
            });
        }
    }
}
