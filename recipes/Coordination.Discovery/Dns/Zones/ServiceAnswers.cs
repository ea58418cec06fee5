using System.Buffers;
using System.Buffers.Binary;

namespace Coordination.Discovery;

/// <summary>Writes the records of a service's instances. Thread-safe.</summary>
/// <param name="ownZone">The zone whose instances come first; null for none.</param>
/// <param name="timeToLiveDefault">The time to live in seconds of services without an own one.</param>
/// <param name="random">The source of the records' order.</param>
internal sealed class ServiceAnswers(byte[]? ownZone, uint timeToLiveDefault, Random random)
{
    private const ushort PriorityFirst = 1;
    private const ushort PriorityReserve = 2;
    private const int ServiceFieldsSize = 6;

    /// <summary>Writes the records of a type. Returns false if the name does not exist.</summary>
    public bool TryAnswer(DnsReply reply, DnsRecordType type, scoped ServiceName name, ServiceRecords service)
    {
        service = name.HasPortName ? service.AtPort(name.PortName) : service;
        using var draw = new InstanceDraw(service, name, ownZone, type == DnsRecordType.Service, random);
        if (draw.IsEmpty)
        {
            return EndsName(name, service);
        }

        var timeToLive = service.TimeToLive ?? timeToLiveDefault;
        if (name.IsIncomplete || (name.HasPortName && type != DnsRecordType.Service))
        {
            return true;
        }

        Add(reply, type, draw, service, timeToLive);
        if (reply.IsCut)
        {
            // Some clients use the part that they receive, and must not get another one each time.
            reply.Clear();
            draw.FixOrder(reply.Client);
            Add(reply, type, draw, service, timeToLive);
        }

        return true;
    }

    private static bool EndsName(scoped ServiceName name, ServiceRecords service)
    {
        foreach (var instance in service.Instances)
        {
            if (name.EndsNameOf(instance))
            {
                return true;
            }
        }

        return false;
    }

    private static void Add(DnsReply reply, DnsRecordType type, scoped InstanceDraw draw, ServiceRecords service, uint timeToLive)
    {
        switch (type)
        {
            case DnsRecordType.Address or DnsRecordType.AddressV6 or DnsRecordType.Alias or DnsRecordType.Any:
                AddAddresses(reply, type, draw, service, timeToLive);
                break;
            case DnsRecordType.Service:
                AddServices(reply, draw, service, timeToLive);
                break;
            case DnsRecordType.Text:
                AddTexts(reply, draw, service, timeToLive);
                break;
        }
    }

    /// <summary>
    /// Writes addresses. If all instances have host names, one of them is the alias of the service; a name with an alias must not have
    /// other records (RFC 1034, section 3.6.2).
    /// </summary>
    private static void AddAddresses(DnsReply reply, DnsRecordType type, InstanceDraw draw, ServiceRecords service, uint timeToLive)
    {
        InstanceRecords? host = null;
        var hasAddress = false;
        while (draw.MoveNext(service.AddressIds))
        {
            var instance = draw.Current;
            if (instance.AddressData is not { } data)
            {
                host ??= instance;
                continue;
            }

            hasAddress = true;
            if ((type == DnsRecordType.Any || type == instance.AddressType)
                && !reply.TryAdd(DnsSection.Answer, reply.Name, instance.AddressType, timeToLive, data))
            {
                return;
            }
        }

        if (!hasAddress && host is not null)
        {
            reply.AddAlias(timeToLive, host.Target);
        }
    }

    /// <summary>Writes the addresses, ports and weights of the instances that have a port, and then the addresses of their names.</summary>
    private static void AddServices(DnsReply reply, InstanceDraw draw, ServiceRecords service, uint timeToLive)
    {
        Span<byte> data = stackalloc byte[ServiceFieldsSize + DnsName.SizeMax];
        var targets = ArrayPool<(int Place, int Offset)>.Shared.Rent(service.Instances.Length);
        var count = 0;
        while (draw.MoveNext(service.EndPointIds))
        {
            var instance = draw.Current;
            if (instance.Port == 0)
            {
                continue;
            }

            BinaryPrimitives.WriteUInt16BigEndian(data, draw.IsReserve ? PriorityReserve : PriorityFirst);
            BinaryPrimitives.WriteUInt16BigEndian(data[2..], service.WeightOf(instance));
            BinaryPrimitives.WriteUInt16BigEndian(data[4..], instance.Port);
            instance.Target.CopyTo(data[ServiceFieldsSize..]);
            if (!reply.TryAdd(
                DnsSection.Answer, reply.Name, DnsRecordType.Service, timeToLive,
                data[..(ServiceFieldsSize + instance.Target.Length)]))
            {
                break;
            }

            targets[count++] = (draw.Place, reply.DataOffset + ServiceFieldsSize);
        }

        draw.ClearSeen();
        AddTargets(reply, draw, targets.AsSpan(0, count), service, timeToLive);
        ArrayPool<(int Place, int Offset)>.Shared.Return(targets);
    }

    private static void AddTargets(
        DnsReply reply, scoped InstanceDraw draw, ReadOnlySpan<(int Place, int Offset)> targets, ServiceRecords service, uint timeToLive)
    {
        Span<byte> pointer = stackalloc byte[2];
        foreach (var (place, offset) in targets)
        {
            var instance = service.Instances[place];
            if (instance.AddressData is not { } data || !draw.TryTake(service.AddressIds[place]))
            {
                continue;
            }

            // A reference repeats the name in the record above exactly, which some clients depend on.
            DnsReply.WritePointer(pointer, offset);
            var owner = offset <= DnsReply.PointerMax ? pointer : instance.Target.AsSpan();
            if (!reply.TryAdd(DnsSection.Additional, owner, instance.AddressType, timeToLive, data))
            {
                return;
            }
        }
    }

    private static void AddTexts(DnsReply reply, InstanceDraw draw, ServiceRecords service, uint timeToLive)
    {
        while (draw.MoveNext(service.TextIds))
        {
            if (draw.Current.Text is { Length: > 0 } text
                && !reply.TryAdd(DnsSection.Answer, reply.Name, DnsRecordType.Text, timeToLive, text))
            {
                return;
            }
        }
    }
}
