using System.Globalization;
using Coordination.Formats;

namespace Coordination.Recipes.Tests.Locks;

/// <summary>The verdict on locks, from their keys. All times are seconds before now.</summary>
public sealed class LockRulesTests
{
    private const int Months = 90 * 86_400;
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 12, 0, 0, TimeSpan.Zero);

    private readonly List<StoredKey> _keys = [];

    private Finding[] Findings => [.. LockRules.Run([.. ContendedLock.Group(_keys)], Now)];

    [Theory, InlineData(0), InlineData(1)]
    public void A_leaked_lock_with_twelve_waiters_is_reported(int pidStep)
    {
        Hold("report", pid: 1, held: 125);
        Enumerable.Range(0, 12).ToList().ForEach(waiter => Wait("report", pid: 2 + (waiter * pidStep), waited: 100 - waiter));

        var finding = Assert.Single(Findings);

        Assert.Equal((Problem.LockIsHeldLong, "locks/report"), (finding.Problem, finding.Subject));
        Assert.Equal("Lock locks/report has been held for 2m5s by shop on web (pid 1), and has 12 waiters.", finding.Summary);
    }

    [Theory]
    [InlineData(59, 0, 30, false)]
    [InlineData(60, 0, 30, true)]
    [InlineData(60, 0, 29, false)]
    [InlineData(599, 300, 30, false)]
    [InlineData(600, 300, 30, true)]
    public void A_second_entry_of_a_process_shows_that_work_waits(int held, int holderWaited, int waited, bool isReported)
    {
        Hold("report", pid: 1, held, holderWaited);
        Wait("report", pid: 1, waited);

        Assert.Equal(isReported ? 1 : 0, Findings.Length);
    }

    [Theory, InlineData(1, 5), InlineData(9, 3_600), InlineData(2, Months), InlineData(50, Months)]
    public void Standbys_are_normal(int standbys, int waited)
    {
        Hold("singleton", pid: 1, held: Months);
        Enumerable.Range(2, standbys).ToList().ForEach(pid => Wait("singleton", pid, waited));

        Assert.Empty(Findings);
    }

    [Fact]
    public void Replicas_that_stand_by_for_each_other_are_no_deadlock()
    {
        Hold("mail", pid: 1, held: Months);
        Hold("billing", pid: 2, held: Months);
        Wait("mail", pid: 2, waited: Months);
        Wait("billing", pid: 1, waited: Months);

        Assert.Empty(Findings);
    }

    [Theory]
    [InlineData(5, 34, 1, false)]
    [InlineData(5, 35, 1, true)]
    [InlineData(5, 34, 0, false)]
    [InlineData(5, 35, 0, true)]
    [InlineData(7_200, 3_600, 12, false)]
    [InlineData(-1, Months, 12, false)]
    [InlineData(1e300, Months, 12, false)]
    public void A_declared_maximum_decides_alone(double maximum, int held, int waiters, bool isReported)
    {
        Add("report", Describe(pid: 1, held) with { Acquired = Ago(held), MaxHoldSeconds = maximum });
        Enumerable.Range(0, waiters).ToList().ForEach(_ => Wait("report", pid: 2, waited: held));

        Assert.Equal(isReported ? 1 : 0, Findings.Length);
        Assert.All(Findings, one => Assert.Contains($"maximum hold time, and has {waiters} waiter", one.Summary, StringComparison.Ordinal));
    }

    [Theory, InlineData(9, 0), InlineData(10, 1)]
    public void A_cycle_is_reported_once_with_its_steps_and_without_what_waits_behind_it(int waited, int findings)
    {
        var (outside, b, c, d) = (Hold("a", pid: 9, held: 20), Hold("b", 1, 20), Hold("c", 2, 20), Hold("d", 3, 20));
        Wait("a", pid: 8, waited: 20);
        Wait("b", pid: 9, waited: 20, outside);
        Wait("c", pid: 1, waited: 20, b);
        Wait("d", pid: 2, waited: 20, c);
        Wait("b", pid: 3, waited, d);

        Assert.Equal(
            Enumerable.Repeat(
                "Suspected deadlock: shop on web (pid 1) holds locks/b and waits for locks/c; shop on web (pid 2) holds locks/c and waits "
                + "for locks/d; shop on web (pid 3) holds locks/d and waits for locks/b.",
                findings),
            Findings.Select(static finding => finding.Summary));
    }

    [Fact]
    public void A_hold_counts_only_with_its_key_and_its_token()
    {
        var held = Hold("a", pid: 1, held: 20);
        Wait("a", pid: 1, waited: 20, held with { Name = "locks/b/1" }, held with { CreateRevision = 99 });

        Assert.Empty(Findings);
    }

    [Fact]
    public void A_reader_that_waits_to_write_is_a_deadlock_and_no_long_hold()
    {
        Hold("document/read", pid: 2, held: 600);
        Wait("document/write", pid: 1, waited: 600, Hold("document/read", pid: 1, held: 600));

        var finding = Assert.Single(Findings);

        Assert.Equal((Problem.DeadlockIsSuspected, "locks/document"), (finding.Problem, finding.Subject));
    }

    [Theory, InlineData(false), InlineData(true)]
    public void A_semaphore_is_stuck_only_if_all_its_holders_are(bool secondWaits)
    {
        var first = Add("pool", Describe(pid: 1, joined: 600) with { Acquired = Ago(600), Permits = 2 });
        var second = Add("pool", Describe(pid: 2, joined: 50));
        Wait("pool", pid: 1, waited: 500, first);
        Wait("pool", pid: 2, waited: 40, secondWaits ? [second] : []);

        Assert.Equal(secondWaits ? [Problem.DeadlockIsSuspected] : [], Findings.Select(static finding => finding.Problem));
    }

    [Theory]
    [InlineData("")]
    [InlineData("{}")]
    [InlineData("""{"acquired":"soon","since":7}""")]
    [InlineData("""{"acquired":"soon","since":"0001-01-01T00:00:00Z","holds":[null],"permits":-3}""")]
    [InlineData("""{"acquired":"9999-12-31T00:00:00Z","since":"0001-01-01T00:00:00Z","permits":2147483647}""")]
    public void Values_of_other_clients_give_no_finding(string value)
    {
        Add("report", System.Text.Encoding.UTF8.GetBytes(value));
        Add("report", []);
        Add("report", """{"since":"2026-01-01T00:00:00Z","holds":{"x":null}}"""u8.ToArray());

        Assert.Empty(Findings);
    }

    /// <summary>Forty flows in four processes take an outer lock and then an inner one. The verdict is taken after every second.</summary>
    [Theory, InlineData(1, 3), InlineData(2, 20), InlineData(3, 50)]
    public void Ordinary_load_with_long_queues_and_nested_locks_is_never_reported(int seed, int holdMax)
    {
        var random = new Random(seed);
        List<Request>[] outer = [[], []];
        Queue<Request> inner = [];
        var contended = 0;
        for (var second = 0; second < 600; second++)
        {
            if (inner.TryPeek(out var done) && second >= done.InnerAcquired + done.Work)
            {
                Array.ForEach(outer, queue => queue.Remove(done));
                inner.Dequeue();
            }

            while (outer.Sum(static queue => queue.Count) < 40)
            {
                outer[random.Next(outer.Length)].Add(new Request(random.Next(4), second, random.Next(1, (holdMax / 2) + 1)));
            }

            foreach (var granted in outer.SelectMany(static queue => queue.Take(1)).Where(static first => first.Acquired is null))
            {
                granted.Acquired = second;
                inner.Enqueue(granted);
            }

            inner.Peek().InnerAcquired ??= second;
            Write(outer, inner, second);
            contended += ContendedLock.Group(_keys).Count();
            Assert.Empty(Findings);
        }

        Assert.InRange(contended, 100, int.MaxValue);
    }

    private static string Ago(int seconds) => StoredTime.Write(Now.AddSeconds(-seconds));

    private static HolderDocument Describe(int pid, int joined) => new("web", "shop", pid, Ago(joined), null, null);

    private static Dictionary<string, string> ToHolds(params StoredKey[] keys) =>
        keys.ToDictionary(static key => key.Name, static key => key.CreateRevision.ToString(CultureInfo.InvariantCulture));

    private void Write(List<Request>[] outer, Queue<Request> inner, int now)
    {
        string? Published(int? acquired) => now - acquired is > 0 and { } held ? Ago(held) : null;

        _keys.Clear();
        Dictionary<Request, StoredKey> outerKeys = [];
        foreach (var (name, request) in outer.SelectMany(static (queue, name) => queue.Select(request => (name, request))))
        {
            var description = Describe(request.Pid, now - request.Joined) with { Acquired = Published(request.Acquired) };
            outerKeys[request] = Add($"outer-{name}", description);
        }

        foreach (var request in inner)
        {
            var description = Describe(request.Pid, now - request.Acquired!.Value);
            Add("inner", description with { Acquired = Published(request.InnerAcquired), Holds = ToHolds(outerKeys[request]) });
        }
    }

    private StoredKey Hold(string name, int pid, int held, int waited = 0) =>
        Add(name, Describe(pid, held + waited) with { Acquired = Ago(held) });

    private void Wait(string name, int pid, int waited, params StoredKey[] holds) =>
        Add(name, Describe(pid, waited) with { Holds = ToHolds(holds) });

    private StoredKey Add(string name, HolderDocument description) => Add(name, description.Write());

    /// <summary>Adds a key at the end of a queue.</summary>
    private StoredKey Add(string name, byte[] value)
    {
        var revision = _keys.Count + 1;
        _keys.Add(new StoredKey($"locks/{name}/{revision:x}", value, Lease: revision, revision, revision));
        return _keys[^1];
    }

    private sealed class Request(int pid, int joined, int work)
    {
        public int Pid => pid;

        public int Joined => joined;

        public int Work => work;

        public int? Acquired { get; set; }

        public int? InnerAcquired { get; set; }
    }
}
