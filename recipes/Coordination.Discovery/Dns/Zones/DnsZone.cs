using System.Buffers.Binary;
using System.Net;
using System.Text;

namespace Coordination.Discovery;

/// <summary>
/// Decides what a name means, and writes the records that it has. Names below the domain are those of services, zones, nodes, addresses
/// and the server itself; addresses of instances also have names in the reverse domains. All other names are refused. Thread-safe.
/// </summary>
internal sealed class DnsZone
{
    private const int AuthorityNumbersSize = 20;
    private const int AliasesMax = 4;
    private const uint Refresh = 3600;
    private const uint Retry = 600;
    private const uint Expire = 86_400;

    private readonly byte[] _domain;
    private readonly byte[] _server;
    private readonly byte[] _datacenter;
    private readonly byte[] _authority;
    private readonly uint _timeToLive;
    private readonly ServiceTables _tables;
    private readonly ServiceAnswers _services;
    private readonly Random _random;

    /// <param name="options">The settings.</param>
    /// <param name="source">The registry.</param>
    /// <param name="time">The clock.</param>
    /// <param name="random">The source of the records' order.</param>
    public DnsZone(DnsOptions options, RegistrySource source, TimeProvider time, Random random)
    {
        _domain = DnsName.Encode(options.Domain) ?? throw new ArgumentException($"'{options.Domain}' is no domain name.", nameof(options));
        _server = DnsName.Join(["ns"u8.ToArray()], _domain);
        _datacenter = Encoding.UTF8.GetBytes(options.Datacenter);
        _timeToLive = (uint)options.TimeToLive.TotalSeconds;
        _authority = [.. _server, .. DnsName.Join(["hostmaster"u8.ToArray()], _domain), .. new byte[AuthorityNumbersSize]];
        var serial = (uint)time.GetUtcNow().ToUnixTimeSeconds();
        WriteNumbers(_authority.AsSpan(^AuthorityNumbersSize..), serial, Refresh, Retry, Expire, _timeToLive);
        _random = random;
        _tables = new ServiceTables(source, _domain, time);
        _services = new ServiceAnswers(
            string.IsNullOrEmpty(options.Zone) ? null : Encoding.UTF8.GetBytes(options.Zone), _timeToLive, random);
    }

    /// <summary>Writes the records that the question asks for.</summary>
    /// <param name="query">The query.</param>
    /// <param name="reply">The reply, which has begun.</param>
    /// <param name="server">The address at which the query arrived.</param>
    public void Answer(in DnsQuery query, DnsReply reply, IPAddress server)
    {
        var labels = new DnsLabels(query.Name, stackalloc byte[DnsLabels.CountMax]);
        var apex = labels.CountBefore(_domain);
        if (apex >= 0)
        {
            var exists = FindOwn(query.Type, reply, labels.Slice(0, apex), server);
            Complete(reply, FollowAliases(query.Type, reply, server, exists), labels, apex);
        }
        else if (ReverseNames.CountBeforeDomain(labels) is >= 0 and var reverse
            && FindReverse(query.Type, reply, labels, reverse) is not false and var isKnown)
        {
            Complete(reply, isKnown, labels, reverse);
        }
        else
        {
            // The client then asks its next server, which may know an address that no instance has.
            reply.Code = DnsResponseCode.Refused;
        }
    }

    /// <summary>Follows CNAMEs within this server's domain, because stub resolvers do not follow them.</summary>
    private bool? FollowAliases(DnsRecordType type, DnsReply reply, IPAddress server, bool? exists)
    {
        Span<byte> starts = stackalloc byte[DnsLabels.CountMax];
        for (var aliases = 0; type is DnsRecordType.Address or DnsRecordType.AddressV6 && reply.Alias is { } alias; aliases++)
        {
            var labels = new DnsLabels(alias, starts);
            var apex = labels.CountBefore(_domain);
            if (apex < 0)
            {
                break;
            }

            reply.FollowAlias();
            exists = aliases < AliasesMax ? FindOwn(type, reply, labels.Slice(0, apex), server) : null;
        }

        return exists;
    }

    /// <summary>
    /// Sets the result. A reply without records has that of the domain, whose last number limits how long clients keep it.
    /// </summary>
    private void Complete(DnsReply reply, bool? exists, scoped DnsLabels labels, int apex)
    {
        if (exists is null)
        {
            reply.Code = DnsResponseCode.ServerFailure;
            return;
        }

        reply.IsOwn = true;
        reply.Code = exists.Value ? DnsResponseCode.NoError : DnsResponseCode.NxDomain;
        if (!reply.HasAnswers)
        {
            Span<byte> owner = stackalloc byte[2];
            DnsReply.WritePointer(owner, DnsQuery.HeaderSize + labels.StartOf(apex));
            reply.TryAdd(DnsSection.Authority, owner, DnsRecordType.Authority, _timeToLive, _authority);
        }
    }

    /// <summary>
    /// Writes the records of a name below the domain. Returns whether the name exists; null while the registry is not known.
    /// </summary>
    private bool? FindOwn(DnsRecordType type, DnsReply reply, scoped DnsLabels labels, IPAddress server)
    {
        if (labels.Count == 0)
        {
            AddApex(type, reply, server);
            return true;
        }

        // Consul's names can have the datacenter in the place of a zone.
        if (DnsName.AreSame(labels.Last, _datacenter) && !_tables.Current.HasZone(_datacenter))
        {
            return labels.Count == 1 ? true : FindKind(type, reply, labels.Slice(0, labels.Count - 1), server, _datacenter);
        }

        if (_tables.Current.HasSite(labels.Last) && !_tables.Current.HasZone(labels.Last))
        {
            var inSite = labels.Slice(0, labels.Count - 1);
            return inSite.Count == 0 ? true
                : DnsName.AreSame(inSite.Last, "service"u8) || inSite.IsProtocol(inSite.Count - 1)
                    ? FindKind(type, reply, inSite, server, labels.Last)
                    : false;
        }

        return FindKind(type, reply, labels, server, site: default);
    }

    /// <summary>Writes the records of a name without its site. A name that had a site does not fail over.</summary>
    private bool? FindKind(DnsRecordType type, DnsReply reply, scoped DnsLabels labels, IPAddress server, scoped ReadOnlySpan<byte> site)
    {
        var last = labels.Last;
        if (DnsName.AreSame(last, "service"u8))
        {
            return FindService(type, reply, labels.Slice(0, labels.Count - 1), zone: default, site);
        }

        if (DnsName.AreSame(last, AddressNames.Label))
        {
            return labels.Count == 1 || (labels.Count == 2 && AddressNames.Find(labels[0]) is { } address
                && AddAddress(type, reply, DnsSection.Answer, address));
        }

        if (DnsName.AreSame(last, "ns"u8))
        {
            return labels.Count == 1 && AddAddress(type, reply, DnsSection.Answer, server.GetAddressBytes());
        }

        if (_tables.Current.HasZone(last))
        {
            return FindInZone(type, reply, labels);
        }

        // As in Consul, the label "service" is optional after _orders._tcp.
        return labels.IsProtocol(labels.Count - 1) ? FindService(type, reply, labels, zone: default, site)
            : DnsName.AreSame(last, "node"u8) ? FindNode(type, reply, labels.Slice(0, labels.Count - 1))
            : MissingIn(_tables.Current);
    }

    private bool? FindNode(DnsRecordType type, DnsReply reply, scoped DnsLabels labels)
    {
        var (table, name) = (_tables.Current, labels.ToText());
        if (labels.Count > 0 && table.FindNode(name) is { } node)
        {
            return _services.TryAnswer(reply, type, new ServiceName(labels.Slice(0, 1), zone: default), node);
        }

        return labels.Count == 0 || table.EndsNode(name) ? true : MissingIn(table);
    }

    /// <summary>Writes the records of a name below a zone: <c>orders.service.ZONE</c>.</summary>
    private bool? FindInZone(DnsRecordType type, DnsReply reply, scoped DnsLabels labels)
    {
        if (labels.Count == 1)
        {
            return true;
        }

        return DnsName.AreSame(labels[labels.Count - 2], "service"u8)
            ? FindService(type, reply, labels.Slice(0, labels.Count - 2), labels.Last, site: default)
            : false;
    }

    private bool? FindService(
        DnsRecordType type, DnsReply reply, scoped DnsLabels labels, scoped ReadOnlySpan<byte> zone, scoped ReadOnlySpan<byte> site)
    {
        if (labels.Count == 0)
        {
            return true;
        }

        var table = _tables.Current;
        var name = new ServiceName(labels, zone);
        var service = site.IsEmpty ? table.FindInSites(name.Service)?.Choose(name, _random.NextDouble()) ?? table.Find(name.Service)
            : DnsName.AreSame(site, _datacenter) ? table.Find(name.Service)
            : table.Find(name.Service, site);
        if (service is not null && _services.TryAnswer(reply, type, name, service))
        {
            return true;
        }

        // Can be the end of a name such as _orders._tcp. Some resolvers ask for the shorter name first.
        return labels.Count == 1 && labels.IsProtocol(0) ? true : MissingIn(table);
    }

    private bool? FindReverse(DnsRecordType type, DnsReply reply, scoped DnsLabels labels, int count)
    {
        if (!ReverseNames.TryRead(labels, count, out var address))
        {
            return false;
        }

        if (address is null)
        {
            return true;
        }

        var table = _tables.Current;
        var exists = MissingIn(table);
        foreach (var service in table.GetNames(address))
        {
            exists = true;
            if (type is DnsRecordType.Pointer or DnsRecordType.Any
                && !reply.TryAdd(
                    DnsSection.Answer, reply.Name, DnsRecordType.Pointer, _timeToLive,
                    DnsName.Join([service, "service"u8.ToArray()], _domain)))
            {
                break;
            }
        }

        return exists;
    }

    /// <summary>Returns that a name does not exist; null if that is not known.</summary>
    private static bool? MissingIn(ServiceTable table) => table.IsComplete ? false : null;

    private void AddApex(DnsRecordType type, DnsReply reply, IPAddress server)
    {
        if (type is DnsRecordType.Authority or DnsRecordType.Any)
        {
            reply.TryAdd(DnsSection.Answer, reply.Name, DnsRecordType.Authority, _timeToLive, _authority);
        }
        else if (type == DnsRecordType.NameServer
            && reply.TryAdd(DnsSection.Answer, reply.Name, DnsRecordType.NameServer, _timeToLive, _server))
        {
            Span<byte> owner = stackalloc byte[2];
            DnsReply.WritePointer(owner, reply.DataOffset);
            AddAddress(DnsRecordType.Any, reply, DnsSection.Additional, server.GetAddressBytes(), owner);
        }
    }

    /// <summary>Writes an address if the question asks for its type. Returns true, because the name exists in any case.</summary>
    private bool AddAddress(
        DnsRecordType type, DnsReply reply, DnsSection section, ReadOnlySpan<byte> address, scoped ReadOnlySpan<byte> owner = default)
    {
        var own = address.Length == 4 ? DnsRecordType.Address : DnsRecordType.AddressV6;
        if (type == own || type == DnsRecordType.Any)
        {
            reply.TryAdd(section, owner.IsEmpty ? reply.Name : owner, own, _timeToLive, address);
        }

        return true;
    }

    private static void WriteNumbers(Span<byte> target, params ReadOnlySpan<uint> numbers)
    {
        for (var place = 0; place < numbers.Length; place++)
        {
            BinaryPrimitives.WriteUInt32BigEndian(target[(4 * place)..], numbers[place]);
        }
    }
}
