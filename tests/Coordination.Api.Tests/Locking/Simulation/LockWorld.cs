using Coordination.Client;
using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Api.Tests.Locking.Simulation;

/// <summary>
/// One run of the lock protocol: the real state machines of both sides, around a model of the store and the network. A seed chooses the
/// order of all deliveries, and the faults. From time to time the faults pause, and then every caller must have learned its state.
/// </summary>
internal sealed class LockWorld
{
    private const int Rounds = 2;
    private const int StepsPerRound = 500;
    private const int PermanentWaiters = 16;

    private static readonly (string Prefix, string Queue, int Permits)[] AllLocks =
    [
        ("a/", "a/", 1), ("a/nested/", "a/nested/", 1), ("b/", "b/", 1), ("rw/read/", "rw/write/", 1), ("rw/write/", "rw/", 1),
        ("small/", "small/", 2), ("spacious/", "spacious/", PermanentWaiters + 2),
    ];

    private readonly Dictionary<string, int> _counts;
    private readonly ModelProcess[] _processes;
    private readonly long _permanentLease;
    private bool _hasFaults;

    /// <param name="seed">The seed.</param>
    /// <param name="counts">Receives how often each situation has occurred.</param>
    public LockWorld(int seed, Dictionary<string, int> counts)
    {
        _counts = counts;
        Random = new Random(seed);
        var first = Random.Next(AllLocks.Length);
        Locks = [.. Enumerable.Range(first, Random.Next(1, 4)).Select(static i => AllLocks[i % AllLocks.Length])];
        _processes = [.. Enumerable.Range(0, Random.Next(1, 4)).Select(_ => new ModelProcess(this))];
        Callers =
        [
            new(this, process: null, hasSession: false),
            .. Enumerable.Range(0, 7).Select(i => new ModelCaller(this, _processes[i % _processes.Length], hasSession: i < 2)),
        ];
        _permanentLease = Store.Grant();
        for (var i = 0; i < PermanentWaiters && Array.Exists(Locks, static one => one.Permits > PermanentWaiters); i++)
        {
            Store.Put(ByteString.CopyFromUtf8($"spacious/permanent-{i}"), ByteString.Empty, _permanentLease);
        }
    }

    public Random Random { get; }

    public ModelStore Store { get; } = new();

    public AppliedHistory History => field ??= new(Store);

    public (string Prefix, string Queue, int Permits)[] Locks { get; }

    public ModelCaller[] Callers { get; }

    /// <summary>Gets the streams that members still serve, also those that their clients have left.</summary>
    public List<ModelStream> Streams { get; } = [];

    /// <summary>Gets the writes whose senders have given up, and that can still be applied.</summary>
    public List<TxnRequest> LateWrites { get; } = [];

    /// <summary>Gets the keys that an operator has removed, with their create revisions.</summary>
    public HashSet<(ByteString Key, long Token)> Removed { get; } = [];

    public void Run()
    {
        for (var round = 0; round < Rounds; round++)
        {
            _hasFaults = true;
            for (var step = 0; step < StepsPerRound; step++)
            {
                Step();
            }

            _hasFaults = false;
            Settle();
        }

        Array.ForEach(_processes, static process => process.Instance.Leave());
        while (Array.Exists(Callers, static caller => caller.Stage != LockStage.Ended))
        {
            Array.ForEach(Callers, static caller => caller.Leave());
            Settle();
        }

        Streams.ForEach(static stream => stream.IsFrozen = false);
        Deliver();
        LateWrites.ForEach(write => Store.Run(write, Store.Revision));
        Assert.DoesNotContain(Store.Keys, key => key.Lease != 0 && key.Lease != _permanentLease && !key.Key.Span.StartsWith("fence/"u8));
        Assert.All(_processes, static process => Assert.True(process.Client.IsEmpty));
        Assert.All(_processes, static process => Assert.True(process.Stream!.Server is { IsEmpty: true, Bytes: 0 }));
        Streams.ForEach(static stream => stream.End());
    }

    public int Count(string situation) => _counts[situation] = _counts.GetValueOrDefault(situation) + 1;

    public bool HasFault(int oneIn) => _hasFaults && Random.Next(oneIn) == 0;

    /// <summary>Removes and returns a random item; null if there is none.</summary>
    public T? TakeAny<T>(List<T> items)
        where T : class
    {
        var item = Pick(items);
        items.Remove(item!);
        return item;
    }

    private T? Pick<T>(IReadOnlyList<T> items)
        where T : class => items.Count == 0 ? null : items[Random.Next(items.Count)];

    private void Step()
    {
        var process = Pick(_processes)!;
        switch (Random.Next(100))
        {
            case < 12:
                Pick(Callers)!.Act();
                break;
            case < 14:
                process.Instance.Act();
                process.Client.Beat([.. Store.Keys.Select(static key => key.Lease).Where(static lease => lease != 0).TakeLast(8)]);
                break;
            case < 34:
                process.Move(Random.Next(ModelProcess.Moves));
                break;
            case < 36:
                process.Tick();
                break;
            case < 96:
                var stream = Random.Next(4) == 0 ? Pick(Streams) : process.Stream;
                _ = stream is null || stream.Move(Random.Next(ModelStream.Moves)) || stream.Move(Random.Next(ModelStream.Moves));
                break;
            default:
                InjectFault(process);
                break;
        }
    }

    private void InjectFault(ModelProcess process)
    {
        var stream = Pick(Streams);
        switch (Random.Next(20))
        {
            case < 3:
                process.Break();
                break;
            case < 5:
                stream?.End();
                Streams.Remove(stream!);
                break;
            case < 7:
                stream?.IsFrozen = !stream.IsFrozen;
                break;
            case < 9:
                Streams.ForEach(static each => each.ChangeLeader());
                break;
            case < 12 when TakeAny(LateWrites) is { } write:
                Count("late writes");
                Store.Run(write, Store.Revision);
                break;
            case < 15:
                RemoveKey();
                break;
            case < 16:
                stream?.Apply(isSnapshot: true);
                break;
            case < 17:
                stream?.RefuseBatch();
                break;
            case < 18 when Random.Next(3) == 0:
                process.FallBack();
                break;
            default:
                Store.Put(ByteString.CopyFromUtf8($"{Pick(["a", "small"])}/data-{Store.Revision}"), ByteString.Empty, lease: 0);
                break;
        }
    }

    /// <summary>Deletes a waiter's or holder's key, or revokes its lease, as an operator can.</summary>
    private void RemoveKey()
    {
        if (Pick(Store.Keys) is not { } victim || victim.Key.Span.StartsWith("fence/"u8) || victim.Lease == _permanentLease)
        {
            return;
        }

        var revokes = victim.Lease != 0 && Random.Next(3) == 0;
        var removed = Store.Keys.Where(key => revokes ? key.Lease == victim.Lease : key == victim);
        Removed.UnionWith(removed.Select(static key => (key.Key, key.CreateRevision)));
        if (revokes)
        {
            Store.Revoke(victim.Lease);
        }
        else
        {
            Store.Delete(key => key == victim);
        }
    }

    /// <summary>
    /// Delivers everything. Only failed operations and frozen members may need time, because a healthy stream pushes each change.
    /// </summary>
    private void Settle()
    {
        const int SilentTicksMax = 24 + ModelProcess.OverdueTicks;
        Deliver();
        foreach (var process in _processes)
        {
            for (var tick = 0; tick == 0 || (tick < SilentTicksMax && process.Stream!.IsFrozen); tick++)
            {
                process.Tick();
                process.Move(0);
            }
        }

        Deliver();
        Assert.DoesNotContain(_processes, static process => process.Stream!.IsFrozen);
        Array.ForEach(Callers, static caller => caller.CheckSettled());
        Array.ForEach(_processes, static process => process.Instance.CheckSettled());
    }

    private void Deliver()
    {
        for (var (hasMoved, passes) = (true, 0); hasMoved; passes++)
        {
            Assert.True(passes < 10_000, "The protocol does not come to rest.");
            hasMoved = false;
            foreach (var process in _processes)
            {
                hasMoved |= process.Move(0) | process.Move(1);
            }

            foreach (var stream in Streams)
            {
                for (var move = 0; move < ModelStream.Moves; move++)
                {
                    hasMoved |= stream.Move(move);
                }
            }

            foreach (var caller in Callers)
            {
                hasMoved |= caller.Poll();
            }
        }
    }
}
