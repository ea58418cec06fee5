using System.Globalization;
using Microsoft.Extensions.Time.Testing;
using static Coordination.Discovery.Tests.Dns.Zones.TestZone;

namespace Coordination.Discovery.Tests.Checks;

/// <summary>When checks run.</summary>
public sealed class CheckRunnerTests
{
    private static readonly CheckTarget Target =
        new("127.0.0.1", 1, new CheckDefinition { Interval = TimeSpan.FromSeconds(10), Timeout = TimeSpan.FromSeconds(2) });

    private readonly FakeTimeProvider _time = new();
    private readonly PendingProbe _probe = new();
    private readonly CheckRunner _runner;

    public CheckRunnerTests() => _runner = new CheckRunner(_probe, _time, new Random(1));

    [Fact]
    public async Task First_checks_are_spread_over_the_interval()
    {
        Add(1_000);
        for (var second = 1; second <= 10; second++)
        {
            var before = _probe.Started;
            _time.Advance(TimeSpan.FromSeconds(1));
            await _runner.TickAsync();
            Assert.InRange(_probe.Started - before, 60, 140);
        }

        Assert.Equal(1_000, _probe.Started);
    }

    [Fact]
    public async Task Each_instance_is_checked_once_in_each_interval()
    {
        Add(20);
        for (var second = 0; second < 60; second++)
        {
            await RunAsync(1);
            _probe.Complete(new ProbeResult(InstanceHealth.Passing, "good"));
        }

        Assert.Equal(20 * 6, _probe.Started);
    }

    [Fact]
    public void A_result_replaces_the_note_of_a_member_that_could_not_check()
    {
        var instance = Instance("orders", "127.0.0.1") with { Note = "not checked: check.interval must be a time such as 10s" };
        var one = new CheckedInstance(instance, [new(Target, due: 0)], isConfirmation: false);

        one.Add(one.Checks[0], new ProbeResult(InstanceHealth.Passing, "good"));

        Assert.Equal("good", one.News?.Text);
    }

    [Fact]
    public async Task A_check_waits_for_the_previous_one()
    {
        Add(1);
        await RunAsync(30);
        Assert.Equal(1, _probe.Started);

        _probe.Complete(new ProbeResult(InstanceHealth.Passing, "good"));
        await RunAsync(11);
        Assert.Equal(2, _probe.Started);
    }

    [Fact]
    public async Task A_check_ends_after_its_timeout()
    {
        Add(1);
        while (_probe.Started == 0)
        {
            await RunAsync(1);
        }

        await RunAsync(1);
        Assert.False(_probe.Last.IsCancellationRequested);
        await RunAsync(1);
        Assert.True(_probe.Last.IsCancellationRequested);
    }

    [Fact]
    public async Task The_number_of_simultaneous_checks_is_limited()
    {
        Add(CheckRunner.RunningMax + 50);
        await RunAsync(30);
        Assert.Equal(CheckRunner.RunningMax, _probe.Started);

        _probe.Complete(new ProbeResult(InstanceHealth.Passing, "good"));
        await RunAsync(1);
        Assert.True(_probe.Started >= CheckRunner.RunningMax + 50);
    }

    [Fact]
    public async Task A_removed_instance_ends_its_check()
    {
        Add(1);
        while (_probe.Started == 0)
        {
            await RunAsync(1);
        }

        Assert.False(_probe.Last.IsCancellationRequested);
        _runner.Remove(("orders", "0"));
        Assert.True(_probe.Last.IsCancellationRequested);
        Assert.Empty(_runner.Instances);
    }

    [Fact]
    public void Only_repeated_results_are_news()
    {
        var target = Target with { Definition = Target.Definition with { Failures = 3, Successes = 2 } };
        var check = new ScheduledCheck(target, due: 0);
        var instance = Instance("orders", "127.0.0.1") with { Note = "good" };
        var one = new CheckedInstance(instance, [check], isConfirmation: false);
        var bad = new ProbeResult(InstanceHealth.Critical, "bad");
        var good = new ProbeResult(InstanceHealth.Passing, "good");

        one.Add(check, bad);
        one.Add(check, bad);
        one.Add(check, good);
        one.Add(check, bad);
        one.Add(check, bad);
        Assert.Null(one.News);
        one.Add(check, bad);
        Assert.Equal(bad, one.News);

        one.Update(instance with { Health = InstanceHealth.Critical });
        Assert.Null(one.News);
        one.Add(check, good);
        Assert.Null(one.News);
        one.Add(check, good);
        Assert.Equal(good, one.News);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void The_first_failure_of_a_new_instance_counts_unless_it_is_silence(bool isSilent)
    {
        var one = new CheckedInstance(Instance("orders", "127.0.0.1"), [new(Target, due: 0)], isConfirmation: false);

        one.Add(one.Checks[0], isSilent ? ProbeResult.TimedOut(TimeSpan.FromSeconds(2)) : new(InstanceHealth.Critical, "HTTP 503"));

        Assert.Equal(isSilent ? null : InstanceHealth.Critical, one.News?.Health);
    }

    [Fact]
    public async Task Each_check_of_an_instance_has_its_own_interval()
    {
        var rare = Target with { Definition = Target.Definition with { Interval = TimeSpan.FromSeconds(30) } };
        _runner.Set(Instance("orders", "127.0.0.1"), [Target, rare], isConfirmation: false);
        for (var second = 0; second < 60; second++)
        {
            await RunAsync(1);
            _probe.Complete(new ProbeResult(InstanceHealth.Passing, "good"));
        }

        Assert.Equal(6 + 2, _probe.Started);
    }

    [Fact]
    public void The_worst_check_decides_and_the_note_lists_all()
    {
        var instance = Instance("orders", "127.0.0.1") with { Health = InstanceHealth.Critical };
        var (first, second) = (new ScheduledCheck(Target, due: 0), new ScheduledCheck(Target, due: 0));
        var one = new CheckedInstance(instance, [first, second], isConfirmation: false);

        // The instance stays critical until the second check has passed, too.
        Add(first, InstanceHealth.Passing, new(InstanceHealth.Critical, "passing: a; critical: "));
        Add(second, InstanceHealth.Warning, new(InstanceHealth.Warning, "passing: a; warning: a"));
        Add(first, InstanceHealth.Passing, null);
        Add(first, InstanceHealth.Critical, null);
        Add(first, InstanceHealth.Critical, null);
        Add(first, InstanceHealth.Critical, new(InstanceHealth.Critical, "critical: a; warning: a"));
        Add(second, InstanceHealth.Passing, new(InstanceHealth.Critical, "critical: a; passing: a"));

        void Add(ScheduledCheck check, InstanceHealth health, ProbeResult? news)
        {
            one.Add(check, new ProbeResult(health, "a"));
            Assert.Equal(news, one.News);
            one.Update(news is { } written ? instance with { Health = written.Health!.Value, Note = written.Text } : one.Instance);
        }
    }

    private void Add(int count)
    {
        for (var id = 0; id < count; id++)
        {
            _runner.Set(
                Instance("orders", "127.0.0.1") with { Id = id.ToString(CultureInfo.InvariantCulture) }, [Target], isConfirmation: false);
        }
    }

    private async Task RunAsync(int seconds)
    {
        for (var second = 0; second < seconds; second++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            await _runner.TickAsync();
        }
    }

    /// <summary>Checks that run until the test completes them.</summary>
    private sealed class PendingProbe : ICheckProbe
    {
        private List<TaskCompletionSource<ProbeResult>> _running = [];

        public int Started { get; private set; }

        public CancellationToken Last { get; private set; }

        public Task<ProbeResult> RunAsync(CheckTarget target, CancellationToken timeout)
        {
            Started++;
            Last = timeout;
            _running.Add(new TaskCompletionSource<ProbeResult>());
            return _running[^1].Task;
        }

        public void Complete(ProbeResult result)
        {
            var running = _running;
            _running = [];
            running.ForEach(check => check.SetResult(result));
        }
    }
}
