using System.Collections.Immutable;
using System.Text;

namespace Coordination.Discovery;

/// <summary>
/// Provides the table of the current registry. It is created when the first question after a change arrives, and keeps the records of
/// services that have not changed. In a large registry that changes constantly, a table is used for a few milliseconds, so that its
/// creation takes a limited share of the processor. Thread-safe.
/// </summary>
/// <param name="source">The registry.</param>
/// <param name="domain">The encoded domain of the server.</param>
/// <param name="time">The clock.</param>
internal sealed class ServiceTables(
    RegistrySource source, byte[] domain, TimeProvider time)
{
    /// <summary>A table is used at least this many times as long as its creation took.</summary>
    private const int UseFactor = 4;

    private static readonly TimeSpan UseMax = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private Dictionary<string, PreparedService> _prepared = [];
    private KnownTable? _current;
    private TimeSpan _use;

    /// <summary>Gets the table.</summary>
    public ServiceTable Current
    {
        get
        {
            var current = Volatile.Read(ref _current);
            if (current?.IsOf(source()) == true)
            {
                return current.Table;
            }

            lock (_lock)
            {
                var content = source();
                if (_current is null || (!_current.IsOf(content) && time.GetElapsedTime(_current.CreatedAt) >= _use))
                {
                    var start = time.GetTimestamp();
                    Volatile.Write(ref _current, new KnownTable(content, Create(content), time.GetTimestamp()));
                    var use = time.GetElapsedTime(start) * UseFactor;
                    _use = use < UseMax ? use : UseMax;
                }

                return _current.Table;
            }
        }
    }

    private ServiceTable Create(RegistryContent content)
    {
        var prepared = new Dictionary<string, PreparedService>(content.Services.Count);
        var byLabel = new Dictionary<byte[], PreparedService>(content.Services.Count, DnsLabelComparer.Instance);
        foreach (var (name, instances) in content.Services)
        {
            var service = _prepared.TryGetValue(name, out var before) && ReferenceEquals(before.Source, instances)
                ? before
                : Prepare(name, instances);
            prepared.Add(name, service);
        }

        var named = prepared.Values.Where(static service => service.Label.Length is > 0 and <= DnsName.LabelMax);
        foreach (var spellings in named.GroupBy(static service => service.Label, DnsLabelComparer.Instance))
        {
            // Names that differ only in upper and lower case are one name in DNS, with one leader.
            var (last, instances) = (spellings.Last(), spellings.SelectMany(static service => service.Instances));
            byLabel[spellings.Key] = spellings.Count() == 1
                ? last
                : last with { Instances = instances, Records = ServiceRecords.Find([.. instances], domain) };
        }

        var table = byLabel.Values.Where(static service => service.Records is not null)
            .ToDictionary(static service => service.Label, static service => service.Records!, DnsLabelComparer.Instance);

        _prepared = prepared;
        return new ServiceTable(table, content.IsComplete, () => ListNodes(content))
        {
            Failover = ListFailover(content.Sites, byLabel),
            Sites = content.Sites.Remote.Select(static site => Encoding.UTF8.GetBytes(site.Name)).ToHashSet(DnsLabelComparer.Instance),
        };
    }

    private Dictionary<byte[], SiteRecords> ListFailover(SiteSet sites, Dictionary<byte[], PreparedService> local)
    {
        Dictionary<byte[], SiteRecords> all = new(DnsLabelComparer.Instance);
        foreach (var name in sites.Services)
        {
            var label = Encoding.UTF8.GetBytes(name);
            var own = local.GetValueOrDefault(label);
            all[label] = SiteRecords.Of(
                own?.Records, Level.Of(own?.Instances ?? [], sites.LocalStatus), sites.Find(name), _current?.Table.FindInSites(label),
                domain, sites.ReturnTime, time);
        }

        return all;
    }

    /// <summary>A running agent, which has a lease, hides an imported or external node with its name.</summary>
    private Dictionary<string, ServiceRecords> ListNodes(RegistryContent content)
    {
        Dictionary<string, ServiceRecords> nodes = new(StringComparer.OrdinalIgnoreCase);
        string[] services = [ConsulNode.Servers, ConsulNode.Others];
        foreach (var instance in services.SelectMany(name => content.Services.GetValueOrDefault(name)?.Values ?? [])
            .OrderBy(static instance => instance.Lease.Value == 0))
        {
            if (ConsulNode.Find(instance) is { } node
                && InstanceRecords.Find(instance with { Port = 0, Metadata = node.Meta! }, domain) is { } records)
            {
                nodes.TryAdd(node.Name, new ServiceRecords([records]));
            }
        }

        return nodes;
    }

    private PreparedService Prepare(string name, ImmutableSortedDictionary<string, ServiceInstance> instances) =>
        new(instances, instances.Values, Encoding.UTF8.GetBytes(name), ServiceRecords.Find([.. instances.Values], domain));

    /// <summary>The records of a service; null if it has no instance that clients may use.</summary>
    private sealed record PreparedService(object Source, IEnumerable<ServiceInstance> Instances, byte[] Label, ServiceRecords? Records);

    private sealed record KnownTable(RegistryContent Content, ServiceTable Table, long CreatedAt)
    {
        public bool IsOf(RegistryContent content) =>
            ReferenceEquals(content.Services, Content.Services) && content.IsComplete == Content.IsComplete
            && ReferenceEquals(content.Sites, Content.Sites);
    }
}
