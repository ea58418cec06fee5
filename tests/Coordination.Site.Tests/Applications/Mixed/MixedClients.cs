using System.Runtime.Loader;
using Coordination.Client;
using Coordination.Processes.Languages;
using Coordination.Site.Tests.Deployment;

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>
/// All kinds of clients in the same locks and elections. Each kind keeps one lock and one leadership during a step, while the other kinds
/// wait. Another lock and another leadership change hands all the time.
/// </summary>
internal sealed class MixedClients(Cluster cluster, Certificates certificates, Journal journal) : IAsyncDisposable
{
    public const string User = "billing";

    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(500);
    private static readonly ClientKind[] Kinds = Enum.GetValues<ClientKind>();

    private readonly List<IContender> _contenders = [];
    private AssemblyLoadContext? _previousSdk;
    private Background? _background;

    /// <summary>Gets the queues. The role of the user permits these names.</summary>
    public IReadOnlyList<SharedQueue> Queues { get; } =
    [
        .. from keeper in Kinds.Cast<ClientKind?>().Append(null)
           from isElection in (bool[])[false, true]
           select new SharedQueue(new QueueName($"{User}-{keeper?.ToString() ?? "Busy"}", isElection), keeper, journal),
    ];

    /// <summary>Starts the clients, or replaces them. They read their certificates only once.</summary>
    public async Task Start(CoordinationClient root)
    {
        await DisposeAsync();
        await ClientPackages.PrepareAsync();
        var etcdctl = await DebianPackage.Require("etcd-client", command: "etcdctl", TestContext.Current.CancellationToken);
        _previousSdk ??= SdkContender.Load(await Build.FindPreviousServer());
        _background = new Background(journal);
        foreach (var kind in Kinds)
        {
            var contender = Create(kind, etcdctl, root);
            _contenders.Add(contender);
            foreach (var queue in Queues)
            {
                _background.Repeat($"{kind} in {queue.Resource.Name}", Interval, stop => queue.TakeTurn(kind, contender, stop));
            }
        }
    }

    /// <summary>Checks that each client gets each lock and each leadership again.</summary>
    public async Task Check()
    {
        // Node and Python need routes that earlier servers lack.
        var isCurrent = cluster.Machines.TrueForAll(static machine => Build.IsCurrent(machine.Program));
        ClientKind[] kinds = [.. Kinds.Where(kind => isCurrent || kind is not (ClientKind.Node or ClientKind.Python))];
        await Task.WhenAll(Queues.Select(queue => queue.Check(kinds)));
        var turns = $"turns so far: {string.Join(", ", Kinds.Select(kind => $"{kind} {Queues.Sum(queue => queue.TurnsOf(kind))}"))}";
        journal.Note(turns);
        TestContext.Current.TestOutputHelper?.WriteLine(turns);
    }

    public async ValueTask DisposeAsync()
    {
        await (_background?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Task.WhenAll(_contenders.Select(static contender => contender.DisposeAsync().AsTask()));
        _contenders.Clear();
    }

    private IContender Create(ClientKind kind, string etcdctl, CoordinationClient root)
    {
        // Clients begin at different members.
        List<Machine> machines = [.. cluster.Machines.Concat(cluster.Machines).Skip((int)kind % 3).Take(3)];
        var urls = machines.Select(static machine => machine.Ports.ClientUrl);
        var settings = new WorkerSettings(
            [.. machines.Select(static machine => machine.ClientUrl)], (int)Workload.TimeToLive.TotalSeconds, Timeout: 10, User,
            Accounts.Password, certificates.AuthorityFile, certificates.CertificateFile("application"),
            certificates.KeyFile("application"));
        string[] flags =
        [
            $"--endpoints={cluster.Endpoints}", $"--cacert={certificates.AuthorityFile}", $"--cert={certificates.CertificateFile("root")}",
            $"--key={certificates.KeyFile("root")}",
        ];
        return kind switch
        {
            ClientKind.DotNet => new SdkContender(AssemblyLoadContext.Default, urls, certificates.TlsOf("application"), journal),
            ClientKind.PreviousSdk => new SdkContender(_previousSdk!, urls, certificates.TlsOf("application"), journal),
            ClientKind.Node => new WorkerContender(Language.Node, settings, journal),
            ClientKind.Python => new WorkerContender(Language.Python, settings, journal),
            _ => new EtcdctlContender(etcdctl, flags, root, journal),
        };
    }
}
