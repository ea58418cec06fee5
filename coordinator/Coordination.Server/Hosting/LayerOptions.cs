using Coordination.Api.Timelines;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Replication.Hosting;
using Coordination.Replication.Watching;
using Coordination.Server.Identity;
using Coordination.Server.Listening;
using Coordination.Server.Listening.Ports;
using Coordination.Server.Listening.Turns;
using Microsoft.Extensions.Logging;

namespace Coordination.Server.Hosting;

/// <summary>
/// Completes the options of the layers with what a node knows only when it starts, such as its identity and memory, and with values that
/// follow from several settings.
/// </summary>
internal static class LayerOptions
{
    /// <summary>The number of idle election timeouts after which a partition sleeps.</summary>
    private const int IdleTimeouts = 3;

    /// <summary>The log of a witness can use the available memory divided by this number, if that is less than the default.</summary>
    private const int WitnessLogDivisor = 4;

    /// <summary>Up to this heap, a burst of calls on one connection can exhaust the memory before the member can refuse them.</summary>
    private const long SmallHeapBytesMax = 2L << 30;

    private const int HeapBytesPerStream = 64 << 10;

    /// <summary>A connection with a turn can send its flow-control window of 1 MiB, but most of that is soon reserved or dropped.</summary>
    private const int HeapBytesPerTurn = 2 << 20;

    /// <summary>Connections take memory before their admission, up to a third of this during a TLS handshake.</summary>
    private const int HeapBytesPerOpening = 192 << 10;

    private static long AvailableMemory => GC.GetGCMemoryInfo().TotalAvailableMemoryBytes;

    /// <summary>Returns the options of the store.</summary>
    public static PartitionHostOptions OfStore(LocalMember member)
    {
        var options = member.Options;
        var identity = member.Identity;
        var available = AvailableMemory;
        var memory = MemoryBudget.Of(options.StoreMemoryBytes, available);
        var shares = new MemoryShares(available);
        var watches = new WatchHubOptions();
        var electionTimeoutTicks = (int)(options.ElectionTimeout / options.HeartbeatInterval);
        return new PartitionHostOptions
        {
            DataDirectory = member.Directory.Path,
            ClusterId = identity.ClusterId,
            FirstTerm = identity.Incarnation?.Term ?? 0,
            MemberId = identity.MemberId,
            Members = [.. identity.Members.Select(static initial => initial.Id)],
            Witnesses = [.. identity.Members.Where(static initial => initial.IsWitness).Select(static initial => initial.Id)],
            JoinsGroup = identity.HasJoined,
            TakesOver = member.TakesOver,
            CanShareDatabase = member.Members.CanShareDatabase,
            StoreMemoryBytes = memory.Stores,
            ValueCacheBytes = memory.Values,
            StateMemoryBytesMax = shares.States,
            LogMemoryBytesMax = shares.Logs,
            ChangeMemoryBytesMax = shares.StatesAndChanges,
            SyncWrites = !options.UnsafeNoFsync,
            TickTime = options.TimeProvider,
            LogSynced = member.Metrics.OnLogSynced,
            CreateObserver = member.Timelines is { } timelines ? timelines.CreateFeed : null,
            Watches = watches with
            {
                ProgressNotifyInterval = options.WatchProgressNotifyInterval,
                ResponseBytesMax = options.Api.MessageBytesMax,
                QueuedBytesMax = Math.Min(watches.QueuedBytesMax, shares.Events),
                RetainedBytesMax = shares.Events,
                BacklogBytesMax = Math.Min(watches.BacklogBytesMax, shares.Events),
                RevisionBytesMax = Math.Min(watches.RevisionBytesMax, shares.Events),
            },
            Replica = options.Replicas with
            {
                IsWitness = identity.IsWitness,
                WitnessLogBytesMax = Math.Min(options.Replicas.WitnessLogBytesMax, available / WitnessLogDivisor),
                UncommittedBytesMax = Math.Min(options.Replicas.UncommittedBytesMax, shares.Requests),
                ResultBytesMax = shares.Results,
                LogBytesMax = shares.Log,
                RetainedLogBytesMax = shares.RetainedLog,
                ElectionTimeoutTicks = electionTimeoutTicks,
                QuiesceAfterTicks = IdleTimeouts * electionTimeoutTicks,
                RequestTimeout = options.Api.RequestTimeout,
                StateCommitted = member.Metrics.OnStateCommitted,
                MarksExpiry = member.Members.CanMarkLeaseEnds,
            },
        };
    }

    /// <summary>Returns the limits of the timelines; null for a member that records none.</summary>
    public static TimelineOptions? FindTimelines(NodeOptions options, DataDirectory directory) =>
        options.TimelineBytes == 0 || directory.Identity.IsWitness
            ? null
            : new(Math.Min(options.TimelineBytes, new MemoryShares(AvailableMemory).Timelines), options.TimelineRetention);

    /// <summary>Returns the options of the API and the partitions.</summary>
    public static EtcdServiceOptions OfApi(NodeOptions options, DataDirectory directory)
    {
        var requests = new MemoryShares(AvailableMemory).Requests;
        return options.Api with
        {
            DataDirectory = directory.Path,
            IsWitness = directory.Identity.IsWitness,
            SelfCompactionAge = options.AutoCompaction.CompactsWhenFull ? options.AutoCompaction.KeptWhenFull : null,
            PendingRequestBytesMax = requests,

            // A cluster that chooses its members itself has its own limit, and exceeds it while it replaces a voter.
            VotersMax = options.Elastic is null ? options.VotersMax : int.MaxValue,

            // A witness leads only until another member can, and accepts no changes.
            ReplaceMembersAfter = directory.Identity.IsWitness ? null : options.ReplaceMembersAfter,
        };
    }

    /// <summary>Creates the memory for clients, which shrinks as the keys and a hosting application grow.</summary>
    public static ClientMemory CreateClientMemory(NodeOptions options, PartitionHost store, ILoggerFactory loggers)
    {
        var available = AvailableMemory;
        var heap = available <= HeapCheck.HeapBytesMax ? HeapCheck.ForProcess(available) : null;
        var host = MemoryLimit.IsOwnProcess ? null : HostHeap.ForProcess();
        return new ClientMemory(Measure, options.Api.RequestTimeout, options.TimeProvider, loggers.CreateLogger<ClientMemory>())
        {
            HasRoom = heap is null ? null : heap.TryAddReservation,
            TryAddEntry = heap is null ? null : heap.TryAddEntry,
            TryAddStream = heap is null ? static (_, _, percent) => HeapCheck.HadRoomAtLastCollection(percent) : heap.TryAddStream,
        };

        long Measure(long reserved)
        {
            // The shares for caches and logs may be unused yet, so they explain nothing of the heap.
            var hostBytes = host?.Measure(store.StateMemoryBytes + reserved) ?? 0;
            return Math.Max(new MemoryShares(available).Results, store.SpareMemoryBytes - hostBytes);
        }
    }

    /// <summary>Returns the limits for clients that are connecting.</summary>
    public static SharedPortLimits OfClientPorts()
    {
        var limits = new SharedPortLimits();
        return limits with { SilentConnectionsMax = (int)Math.Min(limits.SilentConnectionsMax, AvailableMemory / HeapBytesPerOpening) };
    }

    /// <summary>Returns the limits for the connections of clients.</summary>
    public static ClientLimits OfClients(NodeOptions options)
    {
        var available = AvailableMemory;
        var limits = options.Clients with { MaxRequestBytes = options.MaxRequestBytes, ReadTurnsMax = (int)(available / HeapBytesPerTurn) };
        return available > SmallHeapBytesMax ? limits : limits with
        {
            MaxConcurrentStreams = (uint)Math.Min(limits.MaxConcurrentStreams, available / HeapBytesPerStream),
            PooledBytesMax = new MemoryShares(available).Buffers,
            ReadAheadBytes = TurnReader.FullReadBytesMin,
        };
    }
}
