using System.Text;

namespace Coordination.Discovery;

/// <summary>The instances of a service that clients may use. Immutable.</summary>
internal sealed class ServiceRecords
{
    /// <summary>
    /// HAProxy divides weights by 256 and rounds up. The factor keeps different weights apart, and weights above 255 in proportion.
    /// </summary>
    private const double WeightFactor = 256;

    private readonly double _weightFactor;
    private Dictionary<byte[], ServiceRecords>? _ports;

    public ServiceRecords(InstanceRecords[] instances)
    {
        Instances = instances;
        AddressIds = Identify(AddressOf);
        EndPointIds = Identify(static instance => (AddressOf(instance), instance.Port));
        TimeToLive = instances.Min(instance => instance.TimeToLive);
        _weightFactor = Math.Min(WeightFactor, ushort.MaxValue / (double)(instances.Max(instance => (int?)instance.Weight) ?? 0));
    }

    public InstanceRecords[] Instances { get; }

    /// <summary>Gets a number for each instance. Instances with the same address have the same number.</summary>
    public int[] AddressIds { get; }

    /// <summary>Gets a number for each instance. Instances with the same address and port have the same number.</summary>
    public int[] EndPointIds { get; }

    /// <summary>Gets a number for each instance. Instances with the same metadata have the same number.</summary>
    public int[] TextIds { get => field ??= Identify(static instance => Encoding.Latin1.GetString(instance.Text)); }

    /// <summary>Gets the shortest time to live that an instance wants, in seconds; null for the default.</summary>
    public uint? TimeToLive { get; }

    /// <summary>Returns the records of a service; null if it has no instance that clients may use.</summary>
    /// <param name="instances">All its instances.</param>
    /// <param name="domain">The encoded domain of the server.</param>
    public static ServiceRecords? Find(ServiceInstance[] instances, byte[] domain)
    {
        instances = ServiceLeader.HasElection(instances) ? WithRoles(instances) : instances;
        var records = Array.ConvertAll(instances, instance => InstanceRecords.Find(instance, domain));
        if (records.OfType<InstanceRecords>().ToArray() is not { Length: > 0 } usable)
        {
            return null;
        }

        var service = new ServiceRecords(usable);
        var ports = instances.Zip(records).SelectMany(static one => one.First.Ports, static (one, port) => (port, Records: one.Second));
        foreach (var named in ports.GroupBy(static each => each.port.Key, StringComparer.OrdinalIgnoreCase))
        {
            service._ports ??= new(DnsLabelComparer.Instance);
            service._ports[Encoding.UTF8.GetBytes(named.Key)] =
                new([.. named.Select(static each => each.Records?.WithPort(each.port.Value)).OfType<InstanceRecords>()]);
        }

        return service;
    }

    /// <summary>
    /// Returns the instances that have a named port. If none has it, returns all with their main ports, because clients query arbitrary
    /// port names.
    /// </summary>
    public ServiceRecords AtPort(ReadOnlySpan<byte> name) =>
        _ports is not null && _ports.GetAlternateLookup<ReadOnlySpan<byte>>().TryGetValue(name, out var records) ? records : this;

    /// <summary>Returns the weight of an instance in SRV records.</summary>
    public ushort WeightOf(InstanceRecords instance) =>
        instance.Weight == 0 ? (ushort)0 : (ushort)Math.Max(instance.Weight * _weightFactor, 1);

    /// <summary>
    /// Adds each instance's role as a tag. Registered tags with a role's name are removed, so that no instance can pose as the leader.
    /// </summary>
    private static ServiceInstance[] WithRoles(ServiceInstance[] instances)
    {
        var leader = ServiceLeader.Find(instances);
        return Array.ConvertAll(instances, instance => instance with
        {
            Tags =
            [
                .. instance.Tags.Where(static tag => ServiceLeader.FindRole(tag) is null or InstanceRole.Any),
                ReferenceEquals(instance, leader) ? ServiceLeader.LeaderName : ServiceLeader.FollowerName,
            ],
        });
    }

    private static object AddressOf(InstanceRecords instance) =>
        (object?)instance.Address ?? Encoding.Latin1.GetString(instance.Target).ToUpperInvariant();

    private int[] Identify<T>(Func<InstanceRecords, T> key)
        where T : notnull
    {
        var first = new Dictionary<T, int>(Instances.Length);
        var ids = new int[Instances.Length];
        for (var place = 0; place < ids.Length; place++)
        {
            var one = key(Instances[place]);
            ids[place] = first.TryAdd(one, place) ? place : first[one];
        }

        return ids;
    }
}
