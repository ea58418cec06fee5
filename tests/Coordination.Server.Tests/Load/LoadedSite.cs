using System.Collections.Concurrent;
using Coordination.Client;
using Coordination.EmbeddedNodes;
using Coordination.Processes;
using Coordination.Protocol.Etcd;
using Grpc.Core;
using Grpc.Net.Client;

namespace Coordination.Server.Tests.Load;

/// <summary>Three packaged servers with TLS, users and a limit for their memory, and their clients.</summary>
internal sealed class LoadedSite : IAsyncDisposable
{
    private const string User = "site";

    private readonly TestCertificateAuthority _authority = new();
    private readonly ConcurrentBag<CoordinationClient> _clients = [];
    private readonly List<GrpcChannel> _channels = [];
    private readonly MemoryGroup[] _groups;

    public LoadedSite(long bytes, bool hasContainers)
    {
        _groups = hasContainers ? [new(bytes), new(bytes), new(bytes)] : [];
        Cluster = new ServerCluster(ServerCommand.WithSilo, size: 3, _authority)
        {
            // The tests' setting of .NET for the size of the youngest generation would take a part of the limit.
            RunnerOf = member => [.. _groups.ElementAtOrDefault(member)?.Runner ?? [], "env", "-u", "DOTNET_GCgen0size"],
            FlagsOf = _ => ["--auth-token-ttl=3600", $"--memory-limit-bytes={(hasContainers ? 0 : bytes)}"],
        };
    }

    public ServerCluster Cluster { get; }

    /// <summary>Gets the calls of root to each member. They are never retried.</summary>
    public List<CallInvoker> Members { get; } = [];

    /// <summary>Gets the first leader. All clients list it first, and use it until it fails.</summary>
    public int First { get; private set; }

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    public async Task StartAsync()
    {
        await Cluster.StartAll(Token);
        _channels.AddRange(Cluster.Ports.Select(ports => ports.OpenChannel(Cluster.ClientTls)));
        await new Users(await Users.EnableAsync(_channels[0])).AddAsync(User, "\0", "\0");
        foreach (var channel in _channels)
        {
            Members.Add(Users.With(channel, await new Users(channel.CreateCallInvoker()).SignInAsync("root")));
        }

        First = await FindLeaderAsync();
    }

    /// <summary>Returns a new client with the default timeouts.</summary>
    public CoordinationClient Connect()
    {
        var client = new CoordinationClient(new CoordinationClientOptions
        {
            Endpoints = { new(Cluster.Urls[First]), new(Cluster.Urls[(First + 1) % 3]), new(Cluster.Urls[(First + 2) % 3]) },
            Tls = Cluster.ClientTls,
            UserName = User,
            Password = Users.Password,
        });
        _clients.Add(client);
        return client;
    }

    public Task<int> FindLeaderAsync() => Eventually.Returns(
        async () =>
        {
            foreach (var member in Enumerable.Range(0, Cluster.Size).Where(Cluster.IsStarted))
            {
                var status = await new Maintenance.MaintenanceClient(Members[member]).StatusAsync(new(), cancellationToken: Token);
                if (status.Leader == status.Header.MemberId)
                {
                    return member;
                }
            }

            return -1;
        },
        static member => member >= 0);

    /// <summary>Returns the lines of a member's metrics.</summary>
    public async Task<string[]> ReadMetricsAsync(int member)
    {
        using var handler = new SocketsHttpHandler { SslOptions = Cluster.ClientTls! };
        using var http = new HttpClient(handler);
        return (await http.GetStringAsync(new Uri(Cluster.Urls[member] + "/metrics"), Token)).Split('\n');
    }

    public async ValueTask DisposeAsync()
    {
        await Parallel.ForEachAsync(
            _clients, new ParallelOptions { MaxDegreeOfParallelism = 256 }, static (client, _) => client.DisposeAsync());
        _channels.ForEach(static channel => channel.Dispose());
        await Cluster.DisposeAsync();
        Array.ForEach(_groups, static group => group.Dispose());
        _authority.Dispose();
    }
}
