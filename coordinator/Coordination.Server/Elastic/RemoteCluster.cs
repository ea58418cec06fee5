using System.Diagnostics.Metrics;
using Coordination.Client;
using Coordination.Protocol.Etcd;
using Coordination.Server.Hosting;
using Coordination.Server.Tls;
using Grpc.Core;

namespace Coordination.Server.Elastic;

/// <summary>A client of the members' peer ports for processes with or without a node. It uses the peer certificates. Thread-safe.</summary>
internal sealed class RemoteCluster : IAsyncDisposable
{
    private static readonly TimeSpan CallTimeout = TimeSpan.FromSeconds(3);

    private readonly TemporaryFolder? _certificates;
    private readonly NodeTls? _tls;
    private readonly Protocol.Etcd.Cluster.ClusterClient _cluster;

    /// <exception cref="NodeStartException">A certificate cannot be used.</exception>
    public RemoteCluster(
        Func<CancellationToken, Task<IEnumerable<Uri>>> findSeeds, TlsOptions tls, ILoggerFactory loggers, IMeterFactory meters)
    {
        if (tls is not { CertificateFile: null, AuthorityFile: null, GenerateCertificate: false })
        {
            _certificates = tls.GenerateCertificate ? TemporaryFolder.Create() : null;
            var outgoing = NodeOptions.Default with { PeerTls = tls, ListenClientUrls = [], ListenPeerUrls = [] };
            _tls = NodeTls.Open(
                outgoing, _certificates?.Path ?? string.Empty, [new Uri("https://members")], loggers, meters, TimeProvider.System);
        }

        Members = new RemoteMembers(findSeeds, _tls?.Outgoing);
        Calls = new RemoteCalls(Members);
        _cluster = new(Calls);
    }

    public RemoteMembers Members { get; }

    public RemoteCalls Calls { get; }

    /// <summary>Returns the members as a majority confirms them; null if that fails.</summary>
    public async Task<IReadOnlyList<Member>?> FindMembersAsync(CancellationToken cancellationToken) =>
        (await TryAsync(
            token => _cluster.MemberListAsync(new MemberListRequest { Linearizable = true }, cancellationToken: token),
            cancellationToken))?.Members;

    /// <summary>Waits until a majority of the members responds.</summary>
    public async Task WaitForMajorityAsync(CancellationToken cancellationToken)
    {
        var pauses = new Backoff(TimeSpan.FromMilliseconds(200), TimeSpan.FromSeconds(1), TimeProvider.System);
        while (await FindMembersAsync(cancellationToken) is null)
        {
            await pauses.WaitAsync(cancellationToken);
        }
    }

    /// <summary>Tries to change the peer URL of a member.</summary>
    public Task MoveAsync(ulong member, string address, CancellationToken cancellationToken) => TryAsync(
        token => _cluster.MemberUpdateAsync(new MemberUpdateRequest { ID = member, PeerURLs = { address } }, cancellationToken: token),
        cancellationToken);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        Members.Dispose();
        await (_tls?.DisposeAsync() ?? ValueTask.CompletedTask);
        _certificates?.Dispose();
    }

    private static async Task<T?> TryAsync<T>(Func<CancellationToken, AsyncUnaryCall<T>> start, CancellationToken cancellationToken)
        where T : class
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(CallTimeout);
        try
        {
            using var call = start(limit.Token);
            return await call;
        }
        catch (Exception failure) when (failure is RpcException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }
}
