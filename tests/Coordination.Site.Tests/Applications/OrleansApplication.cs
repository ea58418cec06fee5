using Coordination.OrleansClients;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Applications;

/// <summary>
/// An Orleans client with TLS and a user, which writes keys and competes with <see cref="Billing"/> through grains. It runs through all
/// steps, except while the members are native programs, which have no silos. After a restore it gets the id of the new cluster.
/// A site with the built-in CA has no gateway for it.
/// </summary>
internal sealed class OrleansApplication(Cluster cluster, Certificates certificates, Billing billing, Journal journal) : IAsyncDisposable
{
    private (OrleansClient Orleans, Background Loops)? _running;

    public Ledger Ledger { get; } = new("locks/orleans/ledger/");

    /// <summary>Starts or stops the client as the members allow, and checks its writes.</summary>
    public async Task Check(Client.CoordinationClient root)
    {
        var hasSilos = !certificates.IsBuiltIn && cluster.Machines.TrueForAll(static machine => machine.Program == Build.Ordinary.Server);
        var members = await Wait.For(() => cluster.Call(cluster.Running, static (channel, options) =>
            new Protocol.Etcd.Cluster.ClusterClient(channel).MemberListAsync(new Protocol.Etcd.MemberListRequest(), options)));
        if (!hasSilos || _running?.Orleans.ClusterId != members.Header.ClusterId)
        {
            await DisposeAsync();
        }

        if (hasSilos)
        {
            _running ??= await Start();
            var successes = Ledger.Successes;
            await Wait.While(() => Ledger.Successes < successes + 2 ? "writes through grains do not succeed" : null);
        }

        await Ledger.Check(root);
    }

    public async ValueTask DisposeAsync()
    {
        if (_running is var (orleans, loops))
        {
            _running = null;
            await loops.DisposeAsync();
            await orleans.DisposeAsync();
        }
    }

    private async Task<(OrleansClient, Background)> Start()
    {
        var orleans = await OrleansClient.Start(
            [.. cluster.Machines.Select(static machine => machine.Ports.ClientUrl)], () => certificates.RootTls,
            static options => (options.UserName, options.Password) = ("billing", Accounts.Password));
        var loops = new Background(journal);
        loops.Repeat(Ledger.Prefix, TimeSpan.FromMilliseconds(200), stop => Ledger.Write(orleans.Client, stop));
        billing.StartBusy(orleans.Client, loops);
        return (orleans, loops);
    }
}
