using System.Buffers;

namespace Coordination.Discovery;

/// <summary>
/// Draws the instances that a name includes in random order, and those of the server's own zone first. Draining instances are a reserve:
/// they are drawn only if there are no others. Must be disposed.
/// </summary>
internal ref struct InstanceDraw
{
    private readonly InstanceRecords[] _instances;
    private readonly Random _random;
    private readonly int[] _places;
    private readonly bool[] _seen;
    private readonly int _nearCount;
    private int _count;
    private int _next;
    private bool _isFixed;

    /// <param name="service">The service.</param>
    /// <param name="name">The name.</param>
    /// <param name="ownZone">The zone of the server; null for none.</param>
    /// <param name="hasWeights">
    /// Whether the records have weights. Otherwise, instances without a share of the traffic are a reserve, too.
    /// </param>
    /// <param name="random">The source of the order.</param>
    public InstanceDraw(ServiceRecords service, scoped ServiceName name, byte[]? ownZone, bool hasWeights, Random random)
    {
        _instances = service.Instances;
        _random = random;
        _places = ArrayPool<int>.Shared.Rent(_instances.Length);
        _seen = ArrayPool<bool>.Shared.Rent(_instances.Length);
        Array.Clear(_seen, 0, _instances.Length);
        for (var place = 0; place < _instances.Length; place++)
        {
            if (name.Includes(_instances[place]))
            {
                _places[_count++] = place;
            }
        }

        Prefer(static (instance, _) => !instance.IsSplitOut);
        Prefer(static (instance, _) => !instance.IsDraining);
        if (!hasWeights)
        {
            Prefer(static (instance, _) => instance.Weight > 0);
        }

        _nearCount = ownZone is null ? 0 : MoveToFront(static (instance, zone) => DnsName.AreSame(instance.Zone, zone), ownZone);
    }

    /// <summary>Gets the position of the current instance in the service.</summary>
    public int Place { get; private set; }

    /// <summary>Gets the current instance.</summary>
    public readonly InstanceRecords Current => _instances[Place];

    /// <summary>
    /// Gets a value that indicates whether the current instance is in another zone, and there are instances in the own one.
    /// </summary>
    public readonly bool IsReserve => _nearCount > 0 && _next > _nearCount;

    /// <summary>Gets a value that indicates whether the name includes no instance.</summary>
    public readonly bool IsEmpty => _count == 0;

    /// <summary>Draws the next instance, without those that have the number of an earlier one. Returns false at the end.</summary>
    /// <param name="ids">The numbers of all instances of the service.</param>
    public bool MoveNext(int[] ids)
    {
        while (_next < _count)
        {
            var drawn = _isFixed ? _next : _random.Next(_next, _next < _nearCount ? _nearCount : _count);
            (_places[_next], _places[drawn]) = (_places[drawn], _places[_next]);
            Place = _places[_next++];
            if (TryTake(ids[Place]))
            {
                return true;
            }
        }

        return false;
    }

    /// <summary>
    /// Makes the order depend only on the client and the instances, and begins again. The first instances are then the same in each reply
    /// to this client, from any server; when instances are added or removed, few others change.
    /// </summary>
    public void FixOrder(ulong client)
    {
        (_isFixed, _next) = (true, 0);
        var keys = ArrayPool<ulong>.Shared.Rent(_count);
        for (var place = 0; place < _count; place++)
        {
            keys[place] = StableHash.Mix(_instances[_places[place]].Hash ^ StableHash.Mix(client));
        }

        Array.Sort(keys, _places, 0, _nearCount);
        Array.Sort(keys, _places, _nearCount, _count - _nearCount);
        ArrayPool<ulong>.Shared.Return(keys);
        ClearSeen();
    }

    /// <summary>Forgets which numbers were drawn, so that <see cref="TryTake"/> can be used with others.</summary>
    public readonly void ClearSeen() => Array.Clear(_seen, 0, _instances.Length);

    /// <summary>Returns whether a number is new.</summary>
    public readonly bool TryTake(int id)
    {
        var isNew = !_seen[id];
        _seen[id] = true;
        return isNew;
    }

    public readonly void Dispose()
    {
        ArrayPool<int>.Shared.Return(_places);
        ArrayPool<bool>.Shared.Return(_seen);
    }

    /// <summary>Leaves out the instances that do not match, unless none matches.</summary>
    private void Prefer(Func<InstanceRecords, byte[], bool> predicate)
    {
        var preferred = MoveToFront(predicate, []);
        _count = preferred > 0 ? preferred : _count;
    }

    /// <summary>Moves the instances that match to the front, and returns their number.</summary>
    private readonly int MoveToFront(Func<InstanceRecords, byte[], bool> predicate, byte[] value)
    {
        var found = 0;
        for (var next = 0; next < _count; next++)
        {
            if (predicate(_instances[_places[next]], value))
            {
                (_places[found], _places[next]) = (_places[next], _places[found]);
                found++;
            }
        }

        return found;
    }
}
