using System.Net;
using Coordination.Proxy.Tests.Protection;
using Microsoft.Extensions.Options;

namespace Coordination.Proxy.Tests.Routing;

/// <summary>
/// Changes all inputs of the planner at random. The changes pass through a real view, so unchanged parts stay the same objects. Names are
/// few, so that services often lose their last instance and return. Each registration has its own port. One test.
/// </summary>
internal sealed class RandomRegistries
{
    private static readonly string[] Registries = ["", "", "", "west", "east", "other"];
    private static readonly string[] Services = ["app", "app", "App", "web"];
    private static readonly string[] Rules = [ProtectedSite.Office, ProtectedSite.Local, ProtectedSite.Public, """ "access": 1 """];

    private static readonly (string, string)[][] Metadata =
    [
        [], [], [("proxy.path", "/shared")], [("proxy.order", "-1")], [("proxy.retries", "5")], [("proxy.retries", "many")],
        [("failover", "false")], [("proxy.mirror", "app")],
    ];

    private static readonly string[] Documents =
    [
        "{}",
        """{ "routes": [ { "name": "site", "service": "web", "path": "/shared" } ] }""",
        """{ "services": { "web": { "expose": false }, "app": { "retries": 1 } } }""",
        """{ "services": { "app": { "split": [ { "version": "1", "weight": 9 }, { "version": "2", "weight": 1 } ] } } }""",
        .. Rules.Select(static rule => ProtectedSite.Document(rule)),
    ];

    private readonly FakeTimeProvider _time = new();
    private readonly Random _random;
    private readonly IOptions<CoordinationProxyOptions> _options;
    private readonly RegistryView _view;
    private KnownOwners _owners = KnownOwners.None;
    private int _revision;

    public RandomRegistries(int seed)
    {
        _random = new Random(seed);
        _options = Options.Create(new CoordinationProxyOptions
        {
            DocumentRoutesOnly = seed % 5 == 0,
            Registries =
            {
                new() { Name = "west", IsSite = seed % 3 > 0 }, new() { Name = "east", IsSite = seed % 3 > 1 }, new() { Name = "other" },
            },
            TcpRoutes = { new TcpRoute(new IPEndPoint(IPAddress.Loopback, 1), "app") },
        });
        _view = new RegistryView(new RegistryNames(_options), _options, _time);
        Update(RegistryNames.First, static state => state with { IsLive = true });
    }

    public ProxyPlanner CreatePlanner() => new(new RegistryNames(_options), _options);

    /// <summary>Returns the snapshot after one change, or after several, as if they were debounced.</summary>
    public RegistrySnapshot Next()
    {
        for (var changes = Pick(1, 1, 1, 3); changes > 0; changes--)
        {
            _revision++;
            Pick<Action>(ChangeInstance, ChangeInstance, ChangeOther)();
        }

        return _view.Known!.Value.Snapshot with { Owners = _owners };
    }

    private void ChangeInstance()
    {
        var registry = Pick(Registries);
        var (service, id) = (RegistryState.Qualify(Pick(Services), registry), Pick("1", "1", "2"));
        var fresh = Sample.Instance(service, id, Pick(Metadata)) with
        {
            Port = _revision,
            Version = Pick("1", "2"),
            Health = Pick(default, default, InstanceHealth.Critical),
            IsDraining = Pick(false, true),
        };
        var known = _view.Services.GetValueOrDefault(service)?.GetValueOrDefault(id);
        var next = known is null ? Pick(fresh, null) : Pick(fresh, known with { IsDraining = true }, null, null, null);
        Update(registry, state => state.With([(service, id, next)]));
    }

    private void ChangeOther() => Pick<Action>(
        PassTime,
        Publish,
        () => _view.SetDocument(null),
        _view.DenyDocument,
        () => _view.RefuseDocument(new UnreadableDocument(_revision, "config/proxy", "it is not JSON.")),
        () => _view.SetMarkRefusal(Pick(null, new Refusal("the mark", "the store", "it is full."))),
        () => _view.SetPublication(Pick(Registries), "edge", ProtectedSite.At(_revision, _revision, 1, Pick(Rules))),
        () => _view.SetRollouts(Pick<RolloutSplit[]>([], [new(Pick(Services), "1", "2", Pick(10, 50))])),
        () => Update(Pick(Registries), static state => state with { IsDrained = !state.IsDrained }),
        () => Update(Pick("west", "east"), state => state with { StaleSince = state.StaleSince is null ? _time.GetUtcNow() : null }),
        () => _owners = _owners.With("team", new([Pick(Services)], [Pick("/web", "/shared")]) { MaxRoutes = Pick<long?>(null, 0) }))();

    private void PassTime()
    {
        _time.Advance(RemovedService.KeepDefault / 2);
        _view.DropRemovedServices();
    }

    private void Publish()
    {
        var publication = Publication.Of(new NamedVersion("config/proxy", new ConfigurationVersion(_revision, Pick(Documents)))
        {
            Revision = _revision,
            Last = _revision,
            CreateRevision = 1,
        });
        _view.SetDocument(publication.Accepted ?? _view.Document, publication);
    }

    private void Update(string registry, Func<RegistryState, RegistryState> change) =>
        _view.Update(RegistryUpdate.Reload(change(_view.Registries.Single(state => state.Name == registry))));

    private T Pick<T>(params T[] choices) => choices[_random.Next(choices.Length)];
}
