using Coordination.Raft.Messages;
using Coordination.Simulation.Events;
using Coordination.Simulation.Faults;
using Coordination.Simulation.Worlds;

namespace Coordination.Simulation.Network;

/// <summary>Schedules the messages of a <see cref="SimulatedNetwork"/>.</summary>
internal interface INetworkSchedule
{
    /// <summary>Gets the simulated time in microseconds.</summary>
    long Now { get; }

    /// <summary>Schedules an event.</summary>
    void Schedule(long delay, EventKind kind, int node, int partition, object? subject, ulong argument = 0);
}

/// <summary>
/// The links between the nodes of a <see cref="World"/>. It decides whether, when and how often each message arrives. Messages survive
/// restarts of both ends. Faults can overlap: a link is open only if each <see cref="Cut"/> was followed by a <see cref="Mend"/>.
/// </summary>
internal sealed class SimulatedNetwork(int nodes, SimulationRandom random, INetworkSchedule schedule, WorldStatistics statistics)
{
    private readonly int[] _cuts = new int[nodes * nodes];
    private readonly long[] _lastArrival = new long[nodes * nodes];
    private readonly long[] _busyUntil = new long[nodes * nodes];
    private readonly long[] _requestsBusyUntil = new long[nodes * nodes];
    private int _burstPerMille;

    /// <summary>Gets or sets the current behaviour of the links.</summary>
    public NetworkOptions Options { get; set; } = new();

    /// <summary>Gets or sets the links that send one message at a time, and the time that each byte of an entry takes on them.</summary>
    public (ulong Links, int ByteTime) Slow { get; set; }

    /// <summary>Returns whether a slow link is sending entries.</summary>
    public bool IsCongested(int from, int to) => _busyUntil[(from * nodes) + to] > schedule.Now;

    /// <summary>Gets or sets the node that receives forwarded commands slowly, and the time that each byte takes.</summary>
    public (int Node, int ByteTime) SlowReceiver { get; set; }

    /// <summary>Returns whether a slow link is sending forwarded commands.</summary>
    public bool HasSlowRequests(int from, int to) => _requestsBusyUntil[(from * nodes) + to] > schedule.Now;

    /// <summary>Queues forwarded commands on a link, and returns how much later they arrive for that.</summary>
    public long QueueRequest(int from, int to, long bytes)
    {
        ref var busyUntil = ref _requestsBusyUntil[(from * nodes) + to];
        busyUntil = Math.Max(busyUntil, schedule.Now) + (to == SlowReceiver.Node ? bytes * SlowReceiver.ByteTime : 0);
        return busyUntil - schedule.Now;
    }

    /// <summary>Returns the bit of a link in the masks for <see cref="Cut"/> and <see cref="Mend"/>.</summary>
    public ulong Link(int from, int to) => 1UL << ((from * nodes) + to);

    /// <summary>Returns whether messages can pass a link.</summary>
    public bool IsOpen(int from, int to) => _cuts[(from * nodes) + to] == 0;

    /// <summary>Cuts the links of a mask.</summary>
    public void Cut(ulong links) => Add(links, 1);

    /// <summary>Reverts one cut of the links in a mask.</summary>
    public void Mend(ulong links) => Add(links, -1);

    /// <summary>Sets an additional probability of losing messages, until it is set to zero.</summary>
    public void SetBurst(int perMille) => _burstPerMille = perMille;

    /// <summary>Restores all links.</summary>
    public void Heal()
    {
        Array.Clear(_cuts);
        Array.Clear(_busyUntil);
        Array.Clear(_requestsBusyUntil);
        (Slow, SlowReceiver) = (default, default);
        _burstPerMille = 0;
    }

    /// <summary>Sends a message.</summary>
    public void Send(int from, int to, int partition, Message message)
    {
        statistics.Messages++;
        if (!IsOpen(from, to) || IsLost())
        {
            OnMessageLost(from, partition, message);
            return;
        }

        Deliver(from, to, partition, message);
        if (Options.DuplicatePerMille > 0 && random.Chance(Options.DuplicatePerMille))
        {
            statistics.Count(FaultKind.Duplicate);
            schedule.Schedule(DelayOnce() * 2, EventKind.Deliver, to, partition, message);
        }
    }

    /// <summary>Sends a snapshot with its data. This takes longer and may fail; then the sender is notified.</summary>
    public void SendSnapshot(int from, int to, int partition, SnapshotTransfer transfer)
    {
        statistics.Messages++;
        long delay = random.Next(Options.MinDelay, Options.MinDelay + Options.SnapshotDelay);
        if (!IsOpen(from, to) || IsLost() || random.Chance(Options.SnapshotFailurePerMille))
        {
            statistics.Count(FaultKind.SnapshotFailure);
            schedule.Schedule(delay, EventKind.SnapshotTransferFailed, from, partition, transfer);
            return;
        }

        schedule.Schedule(delay, EventKind.DeliverSnapshot, to, partition, transfer);
        if (Options.DuplicatePerMille > 0 && random.Chance(Options.DuplicatePerMille * 5))
        {
            statistics.Count(FaultKind.Duplicate);
            schedule.Schedule(delay + random.Next(Options.LongDelay), EventKind.DeliverSnapshot, to, partition, transfer);
        }
    }

    /// <summary>Returns whether a transfer on a separate connection arrives now, and its delay.</summary>
    public bool TryPass(int from, int to, out long delay)
    {
        delay = DelayOnce();
        return IsOpen(from, to) && !IsLost();
    }

    /// <summary>Reports the end of a snapshot's transfer to its sender.</summary>
    public void EndSnapshot(int partition, SnapshotTransfer transfer, bool isDelivered) =>
        schedule.Schedule(
            DelayOnce(),
            isDelivered ? EventKind.SnapshotTransferDone : EventKind.SnapshotTransferFailed,
            transfer.Sender,
            partition,
            transfer);

    private void Deliver(int from, int to, int partition, Message message)
    {
        if (Options.LongDelayPerMille > 0 && random.Chance(Options.LongDelayPerMille))
        {
            statistics.Count(FaultKind.LongDelay);
            schedule.Schedule(random.Next(Options.LongDelay), EventKind.Deliver, to, partition, message);
            return;
        }

        var delay = DelayOnce();
        var isSlow = (Slow.Links & Link(from, to)) != 0;
        if (isSlow)
        {
            var bytes = message is AppendRequest append ? append.Entries.ToArray().Sum(static entry => (long)entry.SizeBytes) : 0;
            ref var busyUntil = ref _busyUntil[(from * nodes) + to];
            busyUntil = Math.Max(busyUntil, schedule.Now) + (bytes * Slow.ByteTime);
            delay += busyUntil - schedule.Now;
        }

        if (Options.IsOrdered || isSlow)
        {
            ref var last = ref _lastArrival[(from * nodes) + to];
            last = Math.Max(last, schedule.Now + delay);
            delay = last - schedule.Now;
        }

        schedule.Schedule(delay, EventKind.Deliver, to, partition, message);
    }

    private bool IsLost()
    {
        var perMille = Options.LossPerMille + _burstPerMille;
        if (perMille == 0 || !random.Chance(perMille))
        {
            return false;
        }

        statistics.Count(FaultKind.Loss);
        return true;
    }

    private void OnMessageLost(int from, int partition, Message message)
    {
        if (random.Chance(Options.NoticePerMille))
        {
            schedule.Schedule(DelayOnce(), EventKind.PeerUnreachable, from, partition, null, message.To.Value);
        }
    }

    private long DelayOnce() => random.Next(Options.MinDelay, Options.MaxDelay + 1);

    private void Add(ulong links, int change)
    {
        for (var i = 0; i < _cuts.Length; i++)
        {
            if ((links & (1UL << i)) != 0)
            {
                _cuts[i] = Math.Max(0, _cuts[i] + change);
            }
        }
    }
}
