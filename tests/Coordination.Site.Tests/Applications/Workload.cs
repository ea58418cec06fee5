using Coordination.Client;
using Coordination.Site.Tests.Applications.Mixed;
using Coordination.Site.Tests.Deployment;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Coordination.Site.Tests.Applications;

/// <summary>All applications of the site. Each has its own client and user, and runs through all steps without a restart.</summary>
internal sealed class Workload(Cluster cluster, Certificates certificates, AcmeAuthority acme, Journal journal) : IAsyncDisposable
{
    private readonly List<ServiceProvider> _hosts = [];
    private readonly Background _background = new(journal);
    private readonly Billing _billing = new(journal);
    private readonly Checkout _checkout = new();
    private readonly Orders _orders = new(journal);
    private readonly Reports _reports = new(acme, journal);
    private readonly Dictionary<Ledger, KeyCache> _caches = [];
    private readonly MixedClients? _mixed = TestSetting.Number("SITE_MIXED_CLIENTS") == 1 ? new(cluster, certificates, journal) : null;

    /// <summary>Gets the time to live of registrations, locks and leaderships.</summary>
    public static TimeSpan TimeToLive { get; } = TimeSpan.FromSeconds(10);

    public IReadOnlyList<Ledger> Ledgers { get; } =
        [new("data/ledger/"), new("locks/data/ledger/"), new("tenants/a/ledger/"), new("tenants/b/ledger/")];

    /// <summary>Gets the client of the checks.</summary>
    public CoordinationClient Root => field ??= Connect(user: null);

    private OrleansApplication Orleans => field ??= new OrleansApplication(cluster, certificates, _billing, journal);

    private IEnumerable<SharedQueue> SharedQueues => _mixed?.Queues ?? [];

    private int Losses => _billing.Losses + SharedQueues.Sum(static queue => queue.Losses);

    public Task Register() => Task.WhenAll(_orders.Register(Connect("orders"), Root), _reports.Register(Root));

    public async Task Start(Uri proxy)
    {
        var shop = Connect("shop");
        await _orders.Use(shop, proxy, _background);
        await _reports.Use(proxy, _background);
        foreach (var ledger in Ledgers)
        {
            _caches[ledger] = await Wait.For(() => shop.OpenCacheAsync(KeyRange.Prefix(ledger.Prefix)));
            _background.Repeat(ledger.Prefix, TimeSpan.FromMilliseconds(200), stop => ledger.Write(shop, stop));
        }

        _background.Repeat("crashing processes", TimeSpan.FromMilliseconds(500), stop => LeasedKeys.Abandon(shop, stop));
        for (var process = 0; process < 3; process++)
        {
            _billing.Start(Connect("billing"), _background);
        }

        await StartMixedClients();
    }

    /// <summary>Starts the mixed clients if the site has them, or restarts them with the current certificates.</summary>
    public Task StartMixedClients() => _mixed?.Start(Root) ?? Task.CompletedTask;

    /// <summary>Accepts the loss of what was acknowledged since a time. Call it while no member serves.</summary>
    public void MayLose(DateTime since)
    {
        journal.Note($"changes since {since:HH:mm:ss.fff} may be lost");
        Ledgers.Append(Orleans.Ledger).ToList().ForEach(ledger => ledger.MayLose(since));
        _billing.Resources.Concat(SharedQueues.Select(static queue => queue.Resource)).ToList()
            .ForEach(resource => resource.MayLose(since));
    }

    /// <summary>Waits until writes have succeeded in all partitions, and the busy lock has had new holders.</summary>
    public async Task Continues()
    {
        var busy = _billing.Resources.First();
        var uses = busy.Uses;
        var successes = Ledgers.ToDictionary(static ledger => ledger, static ledger => ledger.Successes);

        // The first response can be that of an earlier request.
        await Wait.While(() => Ledgers.FirstOrDefault(ledger => ledger.Successes < successes[ledger] + 2) is { } stalled
            ? $"writes to {stalled.Prefix} do not succeed"
            : busy.Uses < uses + 2 ? $"{busy.Name} gets no new holder" : null);
    }

    /// <summary>Runs a fault in which no holder may lose its lock or leadership.</summary>
    public async Task KeepsLocksDuring(Func<Task> fault)
    {
        var before = Losses;
        await fault();
        Assert.True(Losses == before, $"{Losses - before} holders have lost their locks.");
    }

    /// <summary>Lets the requests and the job of one service fail while a check runs.</summary>
    public async Task FailCheckoutDuring(Func<Task> check)
    {
        _checkout.SetBroken(true);
        await _checkout.Start(Root, acme.Http, _background);
        await check();
        _checkout.SetBroken(false);
    }

    /// <summary>Deletes what the applications have written so far.</summary>
    public Task DeleteLedgers() => Task.WhenAll(Ledgers.Append(Orleans.Ledger).Select(ledger => ledger.DeleteOldKeys(Root)));

    /// <summary>Checks all promises to the applications.</summary>
    public async Task Check()
    {
        await Orleans.Check(Root);
        await _billing.Check(Root);
        await (_mixed?.Check() ?? Task.CompletedTask);
        await Continues();
        foreach (var (ledger, cache) in _caches)
        {
            var stored = await ledger.Check(Root);
            await Wait.While(() => FindDifference(stored, cache));
        }

        await _orders.Check(Root);
        await LeasedKeys.Check(Root);
    }

    /// <summary>Checks that the timelines agree with the holders, and explain the ends of the crashing processes.</summary>
    public async Task CheckTimelines()
    {
        journal.Note($"the timelines agree with {await _billing.Record.Check(cluster)} holds");
        await Wait.While(async () =>
            (await History.Read(cluster, "locks/data/crashed")).Entries.Find(static entry => entry.End.Length > 0) is var last
            && last?.Reason == "expired" ? null : $"the last crashed process is recorded as {last}");
    }

    public async ValueTask DisposeAsync()
    {
        await (_mixed?.DisposeAsync() ?? ValueTask.CompletedTask);
        await Task.WhenAll(_background.DisposeAsync().AsTask(), _orders.DisposeAsync().AsTask(), Orleans.DisposeAsync().AsTask());
        await Task.WhenAll(_reports.DisposeAsync().AsTask(), _checkout.DisposeAsync().AsTask());
        await Task.WhenAll(_caches.Values.Select(static cache => cache.DisposeAsync().AsTask()));
        await Task.WhenAll(_hosts.Select(static host => host.DisposeAsync().AsTask()));
    }

    private static string? FindDifference(IReadOnlyList<KeyValue> stored, KeyCache cache)
    {
        Assert.False(cache.Completion.IsCompleted, $"A cache has ended: {cache.Completion.Exception}");

        // The writer continues, so the cache can have later keys.
        var cached = cache.Current.KeyValues.Where(one => one.Key <= stored[^1].Key).Select(static one => one.Key).ToHashSet();
        cached.SymmetricExceptWith(stored.Select(static one => one.Key));
        return cached.Count == 0 ? null : $"a cache differs from the store in {string.Join(", ", cached.Take(10))}";
    }

    private CoordinationClient Connect(string? user)
    {
        var services = new ServiceCollection().AddLogging(logging => logging.AddProvider(journal));
        services.AddCoordination(settings =>
        {
            // Clients begin at different members.
            var machines = cluster.Machines.Concat(cluster.Machines).Skip(_hosts.Count % 3).Take(3).ToList();
            machines.ForEach(machine => settings.Endpoints.Add(machine.Ports.ClientUrl));
            settings.UserName = user ?? (certificates.IsBuiltIn ? Accounts.Administrator : null);
            settings.Password = settings.UserName is null ? null : Accounts.Password;
            settings.Tls.TrustedAuthorityFile = certificates.AuthorityFile;
            if (!certificates.IsBuiltIn)
            {
                settings.Tls.CertificateFile = certificates.CertificateFile(user is null ? "root" : "application");
                settings.Tls.KeyFile = certificates.KeyFile(user is null ? "root" : "application");
            }
        });
        _hosts.Add(services.BuildServiceProvider());
        return _hosts[^1].GetRequiredService<CoordinationClient>();
    }
}
