using System.Diagnostics;
using Coordination.Site.Tests.Applications;
using Coordination.Site.Tests.Deployment;
using Coordination.Site.Tests.Steps;

namespace Coordination.Site.Tests;

/// <summary>
/// A site as the documents advise for production: three members with TLS, users, a memory limit and partitions, a proxy, a backup worker,
/// and applications. One test at a time runs steps on it. Its logs stay in <c>artifacts/sites</c> if a step fails.
/// </summary>
internal sealed class TestSite : IAsyncDisposable
{
    private readonly Service _proxy;
    private readonly AcmeAuthority _acme;
    private PeerLinks? _links;
    private bool _isStarted;
    private bool _hasFailed;

    /// <summary>Prepares a site. It starts with its first step.</summary>
    /// <param name="seed">Chooses the members and the variants of steps.</param>
    /// <param name="server">The server program that is installed first.</param>
    /// <param name="hasBuiltInCa">Whether the cluster is created with <c>--init</c>, and has applications from the start.</param>
    public TestSite(int seed, string server, bool hasBuiltInCa = false)
    {
        Random = new Random(seed);
        FirstServer = server;
        Folder = Directory.CreateDirectory(RepositoryFile.Find($"artifacts/sites/{seed}-{DateTime.UtcNow:MMdd-HHmmss.fff}"));
        Journal = new Journal(Path.Combine(Folder.FullName, "journal.log"));
        Certificates = new Certificates(Folder.CreateSubdirectory("certificates"), hasBuiltInCa);
        Resolver = new Resolver(Folder);
        Cluster = new Cluster(Certificates);
        Operator = new Operator(Cluster, Certificates, Journal);
        Backups = new Backups(Folder, Operator);
        _acme = new AcmeAuthority(Folder);
        Workload = new Workload(Cluster, Certificates, _acme, Journal);
        _proxy = new Service("proxy", Folder);
    }

    public Random Random { get; }

    public DirectoryInfo Folder { get; }

    public Journal Journal { get; }

    public Certificates Certificates { get; }

    public Resolver Resolver { get; }

    public Cluster Cluster { get; }

    public Operator Operator { get; }

    public Backups Backups { get; }

    public Workload Workload { get; }

    public List<Machine> Machines => Cluster.Machines;

    /// <summary>Gets a value that indicates whether the members use relays, which hide that a killed member refuses connections.</summary>
    public bool HasRelays { get; init; }

    /// <summary>Gets a value that indicates whether the timelines must agree with the holders and the faults.</summary>
    public bool ComparesTimelines { get; init; }

    public PeerLinks Links => _links ?? throw new InvalidOperationException("This step needs a site with relays.");

    private string FirstServer { get; }

    public Machine AnyMachine() => Machines[Random.Next(Machines.Count)];

    public Machine AnyMachine(Machine except) => Machines.FindAll(machine => machine != except)[Random.Next(Machines.Count - 1)];

    /// <summary>Runs a step, and checks all promises after it.</summary>
    public async Task Run(string step)
    {
        Assert.False(_hasFailed, "An earlier step has failed.");
        try
        {
            if (!_isStarted)
            {
                _isStarted = true;
                await Perform("start", Start);
            }

            await Perform(step, () => StepCatalog.All[step](this));
        }
        catch (Exception failure)
        {
            // The failure names only the last check. The journal can have its cause.
            _hasFailed = true;
            Journal.Note($"FAILED: {failure}");
            throw new InvalidOperationException(
                $"{step}: {failure.Message}\n{string.Join('\n', Journal.Violations.Take(5))}\nThe logs are in {Folder}.", failure);
        }
    }

    /// <summary>Creates the partitions for locks and services, if they are missing.</summary>
    public async Task CreatePartitions()
    {
        foreach (var prefix in (string[])["locks/", "services/"])
        {
            await Operator.RunUntil(async () => await Cluster.FindPartition(prefix) is not null, "partitions", "create", prefix);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(Workload.DisposeAsync().AsTask(), _proxy.Kill(), Backups.Worker.Kill());
        await Task.WhenAll(Machines.Select(static machine => machine.DisposeAsync().AsTask()));
        await (_links?.DisposeAsync() ?? ValueTask.CompletedTask);
        await _acme.DisposeAsync();
        await Resolver.DisposeAsync();
        Certificates.Dispose();
        if (!_hasFailed)
        {
            Folder.Delete(recursive: true);
        }
    }

    private async Task Perform(string name, Func<Task> step)
    {
        var time = Stopwatch.StartNew();
        Journal.Note($"STEP {name}");
        await step();
        Journal.Note($"CHECK {name}");
        await Cluster.IsWhole();
        await Workload.Check();
        if (Machines.TrueForAll(static machine => Build.IsCurrent(machine.Program)))
        {
            await Operator.DoctorFindsNothing();
            await (ComparesTimelines ? Workload.CheckTimelines() : Task.CompletedTask);
        }

        Assert.False(_proxy.HasCrashed || Backups.Worker.HasCrashed, "The proxy or the backup worker has ended.");
        Assert.True(Journal.Violations.Count == 0, $"{Journal.Violations.Count} promises were broken.");
        TestContext.Current.TestOutputHelper?.WriteLine($"{name}: {time.Elapsed.TotalSeconds:F0} s");
    }

    private async Task Start()
    {
        for (var number = 1; number <= 3; number++)
        {
            Machines.Add(await Machine.Create($"n{number}", Folder, Certificates, Resolver));
            Machines[^1].Program = FirstServer;
        }

        _links = HasRelays ? new PeerLinks(Machines) : null;
        if (Certificates.IsBuiltIn)
        {
            await JoinProcedures.Create(this);
        }
        else
        {
            Cluster.Configure();
            Machines.ForEach(static machine => machine.Start());
        }

        await Cluster.IsWhole();
        await Accounts.Create(Cluster);
        await CreatePartitions();
        string[] store =
        [
            $"--coordinators={Cluster.Endpoints}", $"--coordinator-ca={Certificates.AuthorityFile}",
            $"--coordinator-cert={Certificates.CertificateFile("registry")}", $"--coordinator-key={Certificates.KeyFile("registry")}",
        ];
        if (Certificates.IsBuiltIn)
        {
            await Adoption.Run(this);
            store = [$"--join={Machines[0].TrustFolder}/proxy-token"];
            Backups.Setting = (await Operator.Run("app", "add", "backups", "role", "backup")).Trim();
        }

        await Workload.Register();
        _proxy.Start(new ServerCommand(Build.Named.Proxy), [.. store, .. await _acme.Start(), "--admin=", "--startup-wait=60s"]);

        // Only a full backup contains users, so the first backup must follow the proxy's join.
        await Wait.While(() => _proxy.Log.Contains("ready to serve", StringComparison.Ordinal) ? null : _proxy.Log);
        Backups.StartWorker();
        await Workload.Start(_acme.Http);
        await Backups.Saved();
    }
}
