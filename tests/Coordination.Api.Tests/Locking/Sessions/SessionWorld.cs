using Coordination.Api.Tests.Locking.Simulation;
using Coordination.Client;
using Microsoft.Extensions.Time.Testing;

namespace Coordination.Api.Tests.Locking.Sessions;

/// <summary>What is wrong with a member.</summary>
internal enum MemberFault
{
    None,
    Frozen,
    Crashed,

    /// <summary>It forwards renewals, but applies nothing. So its watches are silent, and its linearizable reads wait.</summary>
    Lagging,

    /// <summary>Only its watches are silent.</summary>
    Mute,
}

/// <summary>
/// One run of sessions in virtual time: the real <see cref="SessionMachine"/> of some clients, and the real state machine of the member's
/// side, around a model of the store, of tokens and of the network. A seed chooses the cluster, the way to reach it, and the faults. A
/// majority stays healthy, so a client may lose something only while it is cut off.
/// </summary>
internal sealed class SessionWorld
{
    private const int Faults = 6;

    private readonly Dictionary<string, int> _counts;
    private readonly Dictionary<long, long> _expiries = [];
    private readonly SessionCaller[] _callers;
    private int _addresses;

    /// <param name="seed">The seed.</param>
    /// <param name="counts">Receives how often each situation has occurred.</param>
    public SessionWorld(int seed, Dictionary<string, int> counts)
    {
        (_counts, Random) = (counts, new Random(seed));
        TimeToLive = TimeSpan.FromSeconds(Pick<int>([4, 8, 15]));
        (IsBalanced, HasWebSockets, RenewsTokens) = (Random.Next(2) == 0, Random.Next(4) > 0, Random.Next(3) > 0);
        for (var size = Pick<int>([3, 5]); size > 0; size--)
        {
            AddMember();
        }

        _callers = [.. Enumerable.Range(0, 3).Select(_ => new SessionCaller(this))];
    }

    public static Uri Balancer { get; } = new("http://balancer");

    public Random Random { get; }

    public FakeTimeProvider Time { get; } = new();

    public ModelStore Store { get; } = new();

    public Dictionary<Uri, MemberFault> Members { get; } = [];

    public long Now { get; private set; }

    public TimeSpan TimeToLive { get; }

    public int TimeToLiveTicks => (int)(TimeToLive / SessionMachine.TickTime);

    /// <summary>Gets a value that indicates whether clients know only a balancer, which does not check its members.</summary>
    public bool IsBalanced { get; }

    public bool HasWebSockets { get; }

    /// <summary>Gets a value that indicates whether members replace tokens before they expire. They do not for JWTs.</summary>
    public bool RenewsTokens { get; }

    public void Run()
    {
        Pass(TimeToLiveTicks);
        for (var fault = 0; fault < Faults; fault++)
        {
            InjectFault();
            Pass(Random.Next(TimeToLiveTicks / 2));
            RemoveHolder();
            Pass(TimeToLiveTicks + Random.Next(TimeToLiveTicks));
            Array.ForEach(_callers, static caller => caller.IsCutOff = false);
            Members.Keys.ToList().ForEach(member => Members[member] = MemberFault.None);
            Pass(TimeToLiveTicks);
        }
    }

    public void Count(string situation) => _counts[situation] = _counts.GetValueOrDefault(situation) + 1;

    public long Grant()
    {
        var lease = Store.Grant();
        Renew(lease);
        return lease;
    }

    /// <summary>Returns the seconds that a lease now lasts.</summary>
    public long Renew(long lease)
    {
        _expiries[lease] = Now + TimeToLiveTicks;
        return Store.HasLease(lease) ? (long)TimeToLive.TotalSeconds : 0;
    }

    private T Pick<T>(T[] items) => items[Random.Next(items.Length)];

    private void AddMember() => Members[new Uri($"http://member-{_addresses++}")] = MemberFault.None;

    private void InjectFault()
    {
        var kind = Random.Next(7);
        if (kind == 0)
        {
            Count("isolations");
            Pick(_callers).IsCutOff = true;
        }
        else if (kind == 1)
        {
            Count("replacements");
            foreach (var old in Members.Keys.ToList())
            {
                AddMember();
                Pass(7 * SessionMachine.TicksPerSecond);
                Members.Remove(old);
                Pass(TimeToLiveTicks);
            }
        }
        else
        {
            var fault = Pick([MemberFault.Frozen, MemberFault.Frozen, MemberFault.Crashed, MemberFault.Lagging, MemberFault.Mute]);
            Count($"{fault}");
            Members.Keys.OrderBy(_ => Random.Next()).Take(Members.Count / 2).ToList().ForEach(member => Members[member] = fault);
        }
    }

    private void RemoveHolder()
    {
        if (Random.Next(2) == 0 && Store.Keys is [var first, ..])
        {
            Array.ForEach(_callers, caller => caller.OnRemoved(first.Key));
            Store.Delete(key => key == first);
        }
    }

    private void Pass(int ticks)
    {
        for (; ticks > 0; ticks--)
        {
            Now++;
            Time.Advance(SessionMachine.TickTime);
            foreach (var (lease, expiry) in _expiries)
            {
                if (expiry <= Now)
                {
                    _expiries.Remove(lease);
                    Store.Revoke(lease);
                }
            }

            Array.ForEach(_callers, static caller => caller.Tick());
        }
    }
}
