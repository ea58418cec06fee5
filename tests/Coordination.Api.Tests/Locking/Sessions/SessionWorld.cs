using Coordination.Client;
using Coordination.Simulation.Replication.Hosts;
using Coordination.Simulation.Worlds;
using Coordination.StateMachine.Commands;
using Microsoft.Extensions.Time.Testing;
using KeyRange = Coordination.StateMachine.Mvcc.Index.KeyRange;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>
/// One run of sessions in the simulator. The clients' <see cref="SessionMachine"/>, the members' streams, waiter tables and renewals, and
/// the replicas are the product's code. Tokens and connections are models. A seed chooses the cluster, the way to reach it, and the faults.
/// A majority stays healthy, so a client may lose something only while it is cut off.
/// </summary>
internal sealed class SessionWorld
{
    private const int Faults = 2;
    private const int DefaultSeconds = 15;

    private readonly Dictionary<string, int> _counts;
    private readonly Dictionary<Uri, MemberProcess> _processes = [];
    private readonly World _world;
    private readonly SessionCaller[] _callers;
    private long _lastLease;

    /// <param name="seed">The seed.</param>
    /// <param name="counts">Receives how often each situation has occurred.</param>
    public SessionWorld(int seed, Dictionary<string, int> counts)
    {
        (_counts, Random) = (counts, new Random(seed));
        TimeToLive = TimeSpan.FromSeconds(Pick<int>([4, 8, DefaultSeconds]));
        (IsBalanced, HasWebSockets, RenewsTokens) = (Random.Next(2) == 0, Random.Next(4) > 0, Random.Next(3) > 0);
        var size = Pick<int>([3, 5]);
        _world = new World(SessionCluster.Describe(seed, size), trace: null);
        Cluster = new SessionCluster(_world);
        Members = Enumerable.Range(1, size).ToDictionary(static id => AddressOf((ulong)id), static _ => MemberFault.None);
        _callers = [.. Enumerable.Range(0, 3).Select(_ => new SessionCaller(this))];
    }

    public static Uri Balancer { get; } = new("http://balancer");

    public Random Random { get; }

    public FakeTimeProvider Time { get; } = new();

    public SessionCluster Cluster { get; }

    /// <summary>Gets the members that clients can reach. The port of an address is the member's id.</summary>
    public Dictionary<Uri, MemberFault> Members { get; }

    public long Now { get; private set; }

    public TimeSpan TimeToLive { get; }

    public int TimeToLiveTicks => (int)(TimeToLive / SessionMachine.TickTime);

    /// <summary>Gets a value that indicates whether clients know only a balancer, which does not check its members.</summary>
    public bool IsBalanced { get; }

    public bool HasWebSockets { get; }

    /// <summary>Gets a value that indicates whether members replace tokens before they expire. They do not for JWTs.</summary>
    public bool RenewsTokens { get; }

    public static Uri AddressOf(ulong member) => new($"http://member:{member}");

    /// <summary>Returns the violated rule; null for none.</summary>
    public Violation? Run() => _world.Run(() =>
    {
        PassUntil(() => Cluster.Leader is not null);
        Pass(TimeToLiveTicks);
        for (var fault = 0; fault < Faults; fault++)
        {
            var (before, after) = (Random.Next(TimeToLiveTicks / 2), TimeToLiveTicks + Random.Next(TimeToLiveTicks));
            InjectFault((before + after) * SessionMachine.TickTime);
            Pass(before);
            RemoveHolder();
            Pass(after);
            Array.ForEach(_callers, static caller => caller.IsCutOff = false);
            Members.Keys.ToList().ForEach(member => Members[member] = MemberFault.None);
            Cluster.Heal([.. Members.Keys.Select(MachineOf)]);
            Pass(TimeToLiveTicks);
        }

        Count(_world.Services.Statistics.SnapshotsInstalled > 0 ? "snapshots" : "no snapshots");
    }).Violation;

    public void Count(string situation) => _counts[situation] = _counts.GetValueOrDefault(situation) + 1;

    /// <summary>Returns the process at an address; null if it refuses connections.</summary>
    public MemberProcess? FindProcess(Uri member) => Members.GetValueOrDefault(member, MemberFault.Crashed) == MemberFault.Crashed
        ? null
        : _processes.GetValueOrDefault(member) ?? (_processes[member] = new MemberProcess(this, MachineOf(member).Find(0)!.Replica));

    /// <summary>Proposes a lease, and returns its id.</summary>
    public long Grant()
    {
        Cluster.Propose(new LeaseGrantCommand(++_lastLease, (long)TimeToLive.TotalSeconds));
        return _lastLease;
    }

    private T Pick<T>(T[] items) => items[Random.Next(items.Length)];

    private HostedMachine MachineOf(Uri member) => Cluster.Machines[member.Port - 1];

    private void InjectFault(TimeSpan length)
    {
        var kind = Random.Next(8);
        if (kind == 0)
        {
            Count("isolations");
            Pick(_callers).IsCutOff = true;
        }
        else if (kind <= 2 && Cluster.Machines[^1].Find(0) is null)
        {
            Count("replacements");
            Members.Keys.ToList().ForEach(Replace);
        }
        else
        {
            // Shorter leases than the default do not always outlast an election.
            var fault = (MemberFault)Math.Max(1, Random.Next((int)MemberFault.Mute + 1));
            var leader = Cluster.Leader!.Machine;
            var victims = Members.Keys.Where(member => TimeToLive.TotalSeconds == DefaultSeconds || MachineOf(member) != leader);
            foreach (var victim in victims.OrderBy(_ => Random.Next()).Take(Members.Count / 2).ToList())
            {
                Count(MachineOf(victim) == leader ? "failed leaders" : $"{fault}");
                Begin(fault, victim, length);
            }
        }
    }

    private void Begin(MemberFault fault, Uri member, TimeSpan length)
    {
        Members[member] = fault;
        _ = fault == MemberFault.Crashed && _processes.Remove(member);
        Cluster.Begin(fault, MachineOf(member), length);
    }

    private void Replace(Uri old)
    {
        var added = AddressOf((ulong)(old.Port + Members.Count));
        MachineOf(added).JoinAsNew(0);
        PassUntil(() => Cluster.TryReach([.. Members.Keys.Append(added).Select(static member => (ulong)member.Port)]));
        Members[added] = MemberFault.None;
        Pass(7 * SessionMachine.TicksPerSecond);
        PassUntil(() => Cluster.TryReach([.. Members.Keys.Except([old]).Select(static member => (ulong)member.Port)]));
        Begin(MemberFault.Crashed, old, default);
        Members.Remove(old);
        Pass(TimeToLiveTicks / 2);
    }

    private void RemoveHolder()
    {
        if (Random.Next(2) == 0 && Cluster.Keys is [var first, ..])
        {
            Array.ForEach(_callers, caller => caller.OnRemoved(first));
            Cluster.Propose(new DeleteRangeCommand(new DeleteRangeOperation(KeyRange.OfKey(first.Span))));
        }
    }

    private void PassUntil(Func<bool> isReached)
    {
        for (var began = Now; !isReached(); Pass(4))
        {
            Assert.InRange(Now - began, 0, 60 * SessionMachine.TicksPerSecond);
        }
    }

    private void Pass(int ticks)
    {
        for (; ticks > 0; ticks--)
        {
            Now++;
            Time.Advance(SessionMachine.TickTime);
            _world.Pass(SessionMachine.TickTime);
            foreach (var (member, process) in _processes)
            {
                if (Members[member] != MemberFault.Frozen)
                {
                    process.Tick();
                }
            }

            Array.ForEach(_callers, static caller => caller.Tick());
        }
    }
}
