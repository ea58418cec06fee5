using Xunit;

namespace Coordination.Processes;

/// <summary>
/// One server of each kind for all tests of a program that do not break it. Test programs derive a fixture from it, with what their tests
/// need in addition, such as clients.
/// </summary>
public abstract class ServersOfEachKind : IAsyncLifetime
{
    private readonly Dictionary<ServerKind, ServerCluster> _servers = [];

    public ServerCluster this[ServerKind kind] => _servers.GetValueOrDefault(kind)
        ?? throw new InvalidOperationException($"{kind} does not run. Tests with etcd need the system tier, and the package etcd-server.");

    /// <summary>Gets the kinds of servers to start.</summary>
    protected virtual IEnumerable<ServerKind> Kinds => [ServerKind.Etcd, ServerKind.Coordinator];

    public virtual async ValueTask InitializeAsync()
    {
        var cancelled = TestContext.Current.CancellationToken;

        // Without etcd, only its own tests fail.
        var hasEtcd = !SystemTier.IsExcluded && (Environment.IsPrivilegedProcess || DebianPackage.FindOnPath("etcd") is not null);
        foreach (var kind in Kinds.Where(kind => hasEtcd || kind != ServerKind.Etcd))
        {
            _servers.Add(kind, new ServerCluster(await ServerCommand.Find(kind, cancelled), SizeOf(kind)));
        }

        await Task.WhenAll(
            _servers.Values.Select(server => server.Size > 1 ? server.StartAllSteady(cancelled) : server.StartAll(cancelled)));
    }

    public virtual async ValueTask DisposeAsync()
    {
        GC.SuppressFinalize(this);
        foreach (var server in _servers.Values)
        {
            await server.DisposeAsync();
        }
    }

    /// <summary>Returns the number of members. Several members get a long election timeout.</summary>
    protected virtual int SizeOf(ServerKind kind) => 1;
}
