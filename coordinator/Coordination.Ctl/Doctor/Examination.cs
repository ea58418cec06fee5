using Coordination.Ctl.Connections;
using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Grpc.Core;
using static Coordination.Protocol.V1.Partitions;

namespace Coordination.Ctl.Doctor;

/// <summary>
/// What the servers of a cluster report. Most of it comes from metrics, because these need neither a leader nor a user.
/// </summary>
/// <param name="Members">All members, or the servers of <c>--endpoints</c> if the list of members cannot be read.</param>
internal sealed record Examination(IReadOnlyList<ObservedServer> Members)
{
    /// <summary>Gets why the list of members cannot be read; null if it was.</summary>
    public string? ListFailure { get; init; }

    /// <summary>Gets the partitions; none if they cannot be listed.</summary>
    public IReadOnlyList<Partition> Partitions { get; init; } = [];

    /// <summary>Gets the servers of <c>--endpoints</c> whose URL no member has: balancers, aliases, or another cluster.</summary>
    public IReadOnlyList<ObservedServer> OtherEndpoints { get; init; } = [];

    public IReadOnlyList<ObservedServer> Proxies { get; init; } = [];

    public WorkloadState Workload { get; init; } = new();

    /// <summary>Gets a value that indicates whether clients need a user; null if that is unknown.</summary>
    public bool? HasUsers { get; init; }

    /// <summary>Gets a value that indicates whether the cluster has backups, and none contains its current built-in CA.</summary>
    public bool BackupsLackAuthority { get; init; }

    /// <summary>Gets the users whose connection settings have lately lost their last member.</summary>
    public IReadOnlyList<string> StrandedUsers { get; init; } = [];

    /// <summary>Gets a value that indicates whether members join with a token.</summary>
    public bool HasBuiltInCa => Responding.Any(static member => member.Now["coordination_authority_expiry_seconds"]
        .Any(static authority => authority["subject"].Contains("CN=Coordination CA ", StringComparison.Ordinal)));

    public IEnumerable<ObservedServer> Responding => Members.Where(static member => member.Responds);

    /// <summary>Observes all members and the given proxies for some time.</summary>
    public static async Task<Examination> RunAsync(Connection connection, IEnumerable<(string Name, Uri Address)> proxies, TimeSpan time)
    {
        var (listing, members, listFailure) = await ListMembersAsync(connection);
        var observedMembers = Task.WhenAll(listFailure is null
            ? members.Select(member => ObserveAsync(member, connection, time))
            : connection.Servers.Select(server => ObserveAsync(new ObservedServer(server.Name), server.Calls.Address, connection, time)));
        var observedOthers = Task.WhenAll(connection.Servers
            .Where(server => listFailure is null && !members.Any(member => member.ClientURLs.Contains(server.Name)))
            .Select(server => ObserveAsync(new ObservedServer(server.Name), server.Calls.Address, connection, TimeSpan.Zero)));
        var observedProxies = Task.WhenAll(proxies.Select(
            proxy => ObserveAsync(new ObservedServer(proxy.Name), proxy.Address, connection, time)));
        var partitions = listing is null ? [] : await ListPartitionsAsync(connection, listing);
        var cluster = new Examination(await observedMembers)
        {
            ListFailure = listFailure,
            Partitions = partitions,
            OtherEndpoints = await observedOthers,
            Proxies = await observedProxies,
        };

        // Without a leader, the reads would only wait for their timeout.
        if (listing is null
            || (cluster.Responding.Any() && cluster.Responding.All(static member => member.Now.Find("etcd_server_has_leader") == 0)))
        {
            var reason = listing is null ? "the members cannot be listed" : NotCheckedException.NoLeader;
            return cluster with { Workload = WorkloadState.Unknown(reason) };
        }

        var hasUsers = ReadHasUsersAsync(connection, listing);
        var workload = await WorkloadState.ReadAsync(new WorkloadSource(connection, listing));
        var lacksAuthority = cluster.HasBuiltInCa && await BackupChecks.ReadLacksAuthorityAsync(connection, listing);
        return cluster with
        {
            Workload = workload,
            HasUsers = await hasUsers,
            BackupsLackAuthority = lacksAuthority,
            StrandedUsers = cluster.HasBuiltInCa ? await SettingChecks.ReadStrandedAsync(connection, listing) : [],
        };
    }

    /// <summary>Returns the name of the member with an id from a metric.</summary>
    public string NameOf(string id) => Members.FirstOrDefault(member => member.Id == id)?.Name ?? $"member {id}";

    /// <summary>Asks all servers in parallel, because one that hangs would use up the time.</summary>
    private static async Task<(ServerEndpoint? Server, IReadOnlyList<Member> Members, string? Failure)> ListMembersAsync(
        Connection connection)
    {
        string? failure = null;
        var calls = connection.Servers.Select(async server => (
            Server: server, List: await connection.CallAsync(server, static (calls, call) => calls.Cluster.MemberListAsync(new(), call))));
        await foreach (var call in Task.WhenEach(calls))
        {
            try
            {
                var (server, list) = await call;
                return (server, list.Members, null);
            }
            catch (RpcException error)
            {
                failure ??= ErrorText.Of(error);
            }
        }

        return (null, [], failure);
    }

    private static async Task<IReadOnlyList<Partition>> ListPartitionsAsync(Connection connection, ServerEndpoint server)
    {
        try
        {
            return (await connection.CallAsync(
                server, static (calls, call) => new PartitionsClient(calls.Calls).ListPartitionsAsync(new(), call))).Partitions;
        }
        catch (RpcException)
        {
            // The metrics still show the partitions that have a replica on a running member.
            return [];
        }
    }

    private static async Task<bool?> ReadHasUsersAsync(Connection connection, ServerEndpoint server)
    {
        try
        {
            return (await connection.CallAsync(server, static (calls, call) => calls.Auth.AuthStatusAsync(new(), call))).Enabled;
        }
        catch (RpcException error)
        {
            // etcd 3.4 lacks the method.
            return error.StatusCode == StatusCode.PermissionDenied ? true : null;
        }
    }

    private static async Task<ObservedServer> ObserveAsync(Member member, Connection connection, TimeSpan time)
    {
        var server = new ObservedServer(member.Name.Length > 0 ? member.Name : $"member {member.ID:x}")
        {
            Member = member,
            Failure = "it has no client URL",
        };
        string[] urls = [.. member.ClientURLs, .. member.StatusURLs];
        foreach (var url in urls.TakeWhile(_ => !server.Responds))
        {
            server = await ObserveAsync(server, ConnectionSettings.ReadAddresses(url, hasTls: false)[0].Address, connection, time);
        }

        return server;
    }

    private static async Task<ObservedServer> ObserveAsync(ObservedServer server, Uri address, Connection connection, TimeSpan time)
    {
        var (before, failure) = await ServerMetrics.ReadAsync(address, connection);
        if (before is null)
        {
            return server with { Failure = failure };
        }

        var began = TimeProvider.System.GetTimestamp();
        await Task.Delay(time);
        var asked = DateTimeOffset.UtcNow;
        (var now, failure) = await ServerMetrics.ReadAsync(address, connection);
        return now is null
            ? server with { Failure = failure }
            : server with
            {
                Failure = null,
                Before = before,
                Now = now,
                Interval = TimeProvider.System.GetElapsedTime(began),
                ReadAt = (asked, DateTimeOffset.UtcNow),
            };
    }
}
