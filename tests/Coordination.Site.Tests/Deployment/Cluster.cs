using Coordination.Protocol.Etcd;
using Coordination.Protocol.V1;
using Google.Protobuf;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The three machines, and the state of their members. It calls them as root.</summary>
internal sealed class Cluster(Certificates certificates)
{
    private static readonly TimeSpan CallMax = TimeSpan.FromSeconds(15);

    public List<Machine> Machines { get; } = [];

    /// <summary>Gets the client URLs of all members, separated by commas.</summary>
    public string Endpoints => string.Join(',', Machines.Select(static machine => machine.ClientUrl));

    /// <summary>Gets the first machine whose member runs. Some steps check the site while a member is down.</summary>
    public Machine Running => Machines.Find(static machine => machine.Process.FindId() is not null) ?? Machines[0];

    /// <summary>Gives all machines the settings of a new cluster.</summary>
    public void Configure() => Machines.ForEach(machine => machine.ClusterFlags =
        [$"--initial-cluster={string.Join(',', Machines.Select(static member => $"{member.Name}={member.PeerUrl}"))}"]);

    public async Task<T> Call<T>(Machine machine, Func<GrpcChannel, CallOptions, AsyncUnaryCall<T>> call)
    {
        using var channel = machine.Ports.OpenChannel(certificates.RootTls);
        var options = new CallOptions(deadline: DateTime.UtcNow + CallMax);
        if (certificates.IsBuiltIn)
        {
            var user = new AuthenticateRequest { Name = Accounts.Administrator, Password = Accounts.Password };
            options = options.WithHeaders([new("token", (await new Auth.AuthClient(channel).AuthenticateAsync(user, options)).Token)]);
        }

        return await call(channel, options);
    }

    public async Task<IReadOnlyList<Partition>> Partitions(Machine? through = null) =>
        (await Call(through ?? Running, static (channel, options) =>
            new Partitions.PartitionsClient(channel).ListPartitionsAsync(new ListPartitionsRequest(), options))).Partitions;

    public async Task<Partition?> FindPartition(string prefix) =>
        (await Wait.For(() => Partitions())).FirstOrDefault(partition => partition.Prefix.ToStringUtf8() == prefix);

    public async Task<Machine> Leader()
    {
        Replica? leader = null;
        await Wait.While(async () => (leader = (await Partitions())[0].Replicas.FirstOrDefault(IsLeader)) is null ? "no leader" : null);
        return Named(leader!.MemberName);
    }

    public async Task<ulong> Term(Machine? through = null) => (await Wait.For(() => Call(
        through ?? Running,
        static (channel, options) =>
            new KV.KVClient(channel).RangeAsync(new RangeRequest { Key = ByteString.CopyFromUtf8("~") }, options)))).Header.RaftTerm;

    public async Task<string[]> ReadMetrics()
    {
        using var http = new HttpClient(new SocketsHttpHandler { SslOptions = certificates.RootTls, UseProxy = false });
        return await Task.WhenAll(Machines.Select(machine => http.GetStringAsync(new Uri($"{machine.ClientUrl}/metrics"))));
    }

    public Machine Named(string name) => Machines.Single(machine => machine.Name == name);

    /// <summary>Returns the member that a machine has, in the list of another one; null for none.</summary>
    public async Task<Member?> FindMember(Machine machine, Machine through)
    {
        var list = await Wait.For(() => Call(through, static (channel, options) =>
            new Protocol.Etcd.Cluster.ClusterClient(channel).MemberListAsync(new MemberListRequest { Linearizable = true }, options)));
        return list.Members.FirstOrDefault(member => member.PeerURLs.Contains(machine.PeerUrl));
    }

    public async Task<bool> HasMember(Machine through, Machine machine) => await FindMember(machine, through) is not null;

    /// <summary>Waits until a member has applied everything that was acknowledged before, in all partitions.</summary>
    public Task Serves(Machine machine) => Wait.While(async () =>
    {
        Assert.False(machine.Process.HasCrashed, $"{machine.Name} has ended.");
        foreach (var partition in await Partitions(machine))
        {
            var read = new RangeRequest { Key = ByteString.CopyFromUtf8($"{partition.Prefix.ToStringUtf8()}~") };
            await Call(machine, (channel, options) => new KV.KVClient(channel).RangeAsync(read, options));
        }

        return null;
    });

    /// <summary>Waits until all members serve, and each partition has a leader and a voter on each of them.</summary>
    public async Task IsWhole()
    {
        foreach (var machine in Machines)
        {
            await Serves(machine);
        }

        await Wait.While(async () => (await Partitions()).FirstOrDefault(partition => !IsWhole(partition)) is { } incomplete
            ? $"a partition is incomplete: {incomplete}"
            : null);
    }

    private static bool IsLeader(Replica replica) => replica.Role == Protocol.V1.Role.Leader;

    private bool IsWhole(Partition partition) => partition.Stage == Stage.Serving && partition.Replicas.Count(IsLeader) == 1
        && partition.Replicas.Count(static replica => replica.Role == Protocol.V1.Role.Follower) == Machines.Count - 1;
}
