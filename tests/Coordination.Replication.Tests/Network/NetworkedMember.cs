using System.Net;
using Coordination.Replication.Hosting;
using Coordination.Replication.Network;
using Coordination.Replication.Proposals;
using Coordination.Replication.Tests.Hosting;
using Coordination.Replication.Watching;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Mvcc;
using Coordination.Transport;
using Coordination.Transport.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;

namespace Coordination.Replication.Tests.Network;

/// <summary>A member with its replicas and a real peer port on loopback, without a node.</summary>
internal sealed class NetworkedMember : IAsyncDisposable
{
    private readonly WebApplication _application;
    private readonly string _folder;
    private PartitionHost? _host;

    private NetworkedMember(ulong id, string folder)
    {
        Id = id;
        _folder = folder;

        // With the default timeouts, a stall closes connections, and forwarded commands have an unknown outcome.
        var options = new PeerTransportOptions
        {
            Cluster = new ClusterId(9),
            Member = new MemberId(id),
            PingTimeout = TimeSpan.FromMinutes(1),
            HandshakeTimeout = TimeSpan.FromMinutes(1),
        };
        Replicas = new ReplicaNetwork(options, NullLoggerFactory.Instance, TimeProvider.System);
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
            kestrel.Listen(IPAddress.Loopback, 0, static listen => listen.Protocols = HttpProtocols.Http2));
        builder.Services.AddRouting();
        builder.Services.AddPeerTransport(Replicas.Network);
        _application = builder.Build();
        _application.MapPeerTransport();
    }

    public ulong Id { get; }

    public ReplicaNetwork Replicas { get; }

    public PartitionHost Host => _host!;

    public PartitionReplica Replica => _host!.Default;

    public Uri Url => new(_application.Urls.Single());

    /// <summary>Opens a free port for peers.</summary>
    public static async Task<NetworkedMember> ListenAsync(ulong id, string folder)
    {
        var member = new NetworkedMember(id, folder);
        await member._application.StartAsync(TestContext.Current.CancellationToken);
        return member;
    }

    /// <summary>Opens the replicas and connects them to the other members.</summary>
    public async Task OpenAsync(IReadOnlyDictionary<ulong, Uri> members, PartitionReplicaOptions options)
    {
        foreach (var (id, url) in members.Where(member => member.Key != Id))
        {
            await Replicas.Network.SetAsync(new MemberId(id), [url]);
        }

        _host = await PartitionHost.OpenAsync(
            new PartitionHostOptions
            {
                DataDirectory = _folder,
                ClusterId = 9,
                MemberId = Id,
                Members = [.. members.Keys],
                Network = Replicas,
                SyncWrites = false,
                Replica = options with { TickInterval = TimeSpan.FromMilliseconds(50) },
            },
            new NoBytes(), NullLoggerFactory.Instance, TimeProvider.System);
        Replicas.Attach(_host);
    }

    public Task<ProposalOutcome> PutAsync(string key, string value) => HostFixture.PutAsync(Replica, key, value);

    public async Task<string?> ReadAsync(string key)
    {
        var read = await Replica.ReadAsync();
        Assert.True(read.IsConfirmed, $"{read.End}");
        Assert.Equal(ApplyError.None, read.View.Read(HostFixture.Get(key), out var result));
        return result.Items.Count == 0 ? null : System.Text.Encoding.UTF8.GetString(result.Items[0].Value.Span);
    }

    public async ValueTask DisposeAsync()
    {
        if (_host is not null)
        {
            await _host.DisposeAsync();
        }

        await Replicas.DisposeAsync();
        await _application.DisposeAsync();
    }

    private sealed class NoBytes : IWatchEventEncoder
    {
        public byte[] Encode(KeyEvent happened, KeyValue? previous) => [];
    }
}
