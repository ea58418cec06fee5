using System.Text.Json.Nodes;
using Coordination.Client.Tests.Servers;
using Coordination.Recipes;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Options;

namespace Coordination.Client.Tests.Hosting;

/// <summary>Scheduled jobs in several hosts, at times that the test controls.</summary>
public sealed class ScheduledJobTests(SharedServers servers)
{
    private static readonly DateTimeOffset Noon = new(2026, 1, 1, 12, 0, 0, TimeSpan.Zero);

    private static CancellationToken Cancelled => TestLimits.Token;

    [Theory, EveryServer(AndGrains = true)]
    public async Task Each_run_starts_in_one_process_also_if_a_clock_is_wrong(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var runs = Channel.CreateUnbounded<DateTimeOffset>();

        // Two clocks reach each hour 40 minutes before the third one.
        JobClock[] clocks = [new(Noon), new(Noon + TimeSpan.FromMinutes(40)), new(Noon + TimeSpan.FromMinutes(40))];
        var hosts = clocks.Select(clock => Build(client, clock, "0 * * * *", runs)).ToList();
        await Task.WhenAll(hosts.Select(host => host.StartAsync(Cancelled)));
        await AwaitKeyAsync(client, "jobs/report/last");

        List<int> hours = [(await NextAsync(runs, TimeSpan.FromMinutes(30), clocks)).Hour];
        while (hours.Count < 5)
        {
            hours.Add((await NextAsync(runs, TimeSpan.FromHours(1), clocks)).Hour);
        }

        await Task.WhenAll(hosts.Select(host => host.StopAsync(Cancelled)));
        hosts.ForEach(static host => host.Dispose());
        Assert.Equal([13, 14, 15, 16, 17], hours);
        Assert.False(runs.Reader.TryRead(out _));
        Assert.Equal("succeeded", (await ReadRunsAsync(client))["2026-01-01T13:00:00Z"]);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task Missed_runs_are_caught_up_once_or_skipped(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var runs = Channel.CreateUnbounded<DateTimeOffset>();
        var clock = new JobClock(Noon);
        using (var host = Build(client, clock, "0 2 * * *", runs))
        {
            await host.StartAsync(Cancelled);
            await AwaitKeyAsync(client, "jobs/report/last");
            Assert.Equal(2, (await NextAsync(runs, TimeSpan.FromHours(14), clock)).Day);
            await StopAfterRunAsync(host, client);
        }

        clock.Jump(TimeSpan.FromDays(4));
        using (var host = Build(client, clock, "0 2 * * *", runs))
        {
            await host.StartAsync(Cancelled);
            Assert.Equal(6, (await NextAsync(runs, TimeSpan.Zero, clock)).Day);
            await StopAfterRunAsync(host, client);
        }

        clock.Jump(TimeSpan.FromDays(4) + TimeSpan.FromHours(1));
        using (var host = Build(client, clock, "0 2 * * *", runs, settings => settings.MissedRuns = MissedRuns.Skip))
        {
            await host.StartAsync(Cancelled);
            await AwaitKeyAsync(client, "jobs/report/runs/2026-01-10T02:00:00Z");
            Assert.Equal(11, (await NextAsync(runs, TimeSpan.FromHours(23), clock)).Day);
            await StopAfterRunAsync(host, client);
        }

        Assert.Equal(
            [
                "2026-01-02T02:00:00Z succeeded", "2026-01-06T02:00:00Z succeeded", "2026-01-10T02:00:00Z skipped",
                "2026-01-11T02:00:00Z succeeded",
            ],
            (await ReadRunsAsync(client)).Select(run => $"{run.Key} {run.Value}"));
    }

    [Theory]
    [InlineData(10, "2026-01-02T02:00:00Z 2026-01-03T03:00:00Z")]
    [InlineData(34, "2026-01-02T02:00:00Z 2026-01-03T03:00:00Z 2026-01-04T03:00:00Z")]
    public async Task A_job_that_moves_to_a_past_time_catches_up_only_if_it_has_missed_a_run(int stoppedHours, string expected)
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var runs = Channel.CreateUnbounded<DateTimeOffset>();
        var clock = new JobClock(Noon);
        using var old = Build(client, clock, "0 2 * * *", runs);
        await old.StartAsync(Cancelled);
        await AwaitKeyAsync(client, "jobs/report/last");
        await NextAsync(runs, TimeSpan.FromHours(14), clock);
        await StopAfterRunAsync(old, client);
        clock.Jump(TimeSpan.FromHours(stoppedHours));

        using var moved = Build(client, clock, "0 3 * * *", runs);
        await moved.StartAsync(Cancelled);

        await Eventually.Holds(async () =>
            (await client.KeyValues.GetAsync("jobs/report/last", cancellationToken: Cancelled)).KeyValue!.Value != "2026-01-02T02:00:00Z");
        if (stoppedHours > 24)
        {
            await NextAsync(runs, TimeSpan.Zero, clock);
        }

        await NextAsync(runs, TimeSpan.FromHours(15), clock);
        await StopAfterRunAsync(moved, client);
        Assert.Equal(expected.Split(' '), (await ReadRunsAsync(client)).Keys);
    }

    [Theory, EveryServer]
    public async Task A_run_that_was_lost_or_failed_is_not_started_again(ServerKind kind)
    {
        var clientClock = new ClientClock();
        await using var client = servers.Connect(kind, clientClock);
        var clock = new JobClock(Noon);
        var begun = Channel.CreateUnbounded<DateTimeOffset>();
        var builder = BuilderWith(client, clock);
        builder.Services.AddScheduledJob("report", "1.00:00:00", async (_, run, token) =>
        {
            begun.Writer.TryWrite(run.ScheduledTime);
            if (run.ScheduledTime.Day == 3)
            {
                throw new InvalidOperationException("The printer is on fire.");
            }

            await new TaskCompletionSource().Task.WaitAsync(token);
        }).Configure(settings => settings.TimeToLive = ClientClock.TimeToLive);
        using var host = builder.Build();
        await host.StartAsync(Cancelled);
        await AwaitKeyAsync(client, "jobs/report/last");
        Assert.Equal(2, (await NextAsync(begun, TimeSpan.FromHours(12), clock)).Day);

        var running = await client.KeyValues.GetAsync("jobs/report/running", cancellationToken: Cancelled);
        await client.Leases.RevokeAsync(running.KeyValue!.Lease, Cancelled);
        clientClock.SkipToRenewal();

        Assert.Equal(3, (await NextAsync(begun, TimeSpan.FromDays(1), clock)).Day);
        Assert.Equal(4, (await NextAsync(begun, TimeSpan.FromDays(1), clock)).Day);
        await host.StopAsync(Cancelled);
        Assert.Equal(
            ["2026-01-02T00:00:00Z running", "2026-01-03T00:00:00Z failed", "2026-01-04T00:00:00Z interrupted"],
            (await ReadRunsAsync(client)).Select(run => $"{run.Key} {run.Value}"));
        Assert.Null((await client.KeyValues.GetAsync("jobs/report/running", cancellationToken: Cancelled)).KeyValue);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_paused_job_starts_only_requested_runs_and_catches_up_when_it_is_resumed(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var runs = Channel.CreateUnbounded<DateTimeOffset>();
        var clock = new JobClock(Noon);
        using var first = Build(client, clock, "0 * * * *", runs);
        using var second = Build(client, clock, "0 * * * *", runs);
        await Task.WhenAll(first.StartAsync(Cancelled), second.StartAsync(Cancelled));
        await AwaitKeyAsync(client, "jobs/report/last");
        await client.KeyValues.PutAsync("jobs/report/paused", "", cancellationToken: Cancelled);
        clock.Jump(TimeSpan.FromHours(2));

        // The clock stands still at a scheduled time, and no timer fires.
        for (var request = 0; request < 2; request++)
        {
            await client.KeyValues.PutAsync("jobs/report/requested", "", cancellationToken: Cancelled);
            Assert.Equal(Noon.AddHours(2).AddMilliseconds(request), await runs.Reader.ReadAsync(Cancelled));
        }

        await Eventually.Holds(async () => (await ReadRunsAsync(client)).Values.ToList() is ["succeeded", "succeeded"]);
        await client.KeyValues.DeleteAsync("jobs/report/paused", cancellationToken: Cancelled);
        await runs.Reader.ReadAsync(Cancelled);
        await Task.WhenAll(first.StopAsync(Cancelled), second.StopAsync(Cancelled));
        Assert.Equal(["2026-01-01T14:00:00.000Z", "2026-01-01T14:00:00.001Z", "2026-01-01T14:00:00Z"], (await ReadRunsAsync(client)).Keys);
    }

    [Fact]
    public async Task A_run_is_cancelled_with_its_key_and_interrupted_if_it_returns_on_cancellation()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        var attempts = Channel.CreateUnbounded<int>();
        await client.KeyValues.PutAsync("jobs/report/last", "2026-01-01T12:00:00Z", cancellationToken: Cancelled);
        var builder = BuilderWith(client, new JobClock(Noon + TimeSpan.FromHours(1)));
        builder.Services.AddScheduledJob("report", "0 * * * *", async (_, run, token) =>
        {
            attempts.Writer.TryWrite(run.Attempt);
            await Task.WhenAny(new TaskCompletionSource().Task.WaitAsync(token));
        }).Configure(static settings => settings.RepeatsMax = 1);
        using var host = builder.Build();
        await host.StartAsync(Cancelled);
        Assert.Equal(1, await attempts.Reader.ReadAsync(Cancelled));

        await client.KeyValues.DeleteAsync("jobs/report/running", cancellationToken: Cancelled);
        Assert.Equal(2, await attempts.Reader.ReadAsync(Cancelled));
        await host.StopAsync(Cancelled);

        Assert.Equal("interrupted", Assert.Single(await ReadRunsAsync(client)).Value);
    }

    [Theory, EveryServer]
    public async Task An_interrupted_run_is_repeated_by_another_process_up_to_the_limit(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var clock = new JobClock(Noon + TimeSpan.FromHours(1));
        var begun = Channel.CreateUnbounded<(int Hour, int Attempt)>();
        await client.KeyValues.PutAsync("jobs/report/last", "2026-01-01T12:00:00Z", cancellationToken: Cancelled);
        using var first = await StartAsync();
        Assert.Equal((13, 1), await begun.Reader.ReadAsync(Cancelled));
        using var second = await StartAsync();

        // As after a crash. A late run is repeated, although a missed one would be skipped.
        clock.Jump(TimeSpan.FromMinutes(10));
        await client.KeyValues.DeleteAsync("jobs/report/running", cancellationToken: Cancelled);
        Assert.Equal((13, 2), await begun.Reader.ReadAsync(Cancelled));
        await first.StopAsync(Cancelled);
        await second.StopAsync(Cancelled);
        using var third = await StartAsync();
        Assert.Equal((13, 3), await begun.Reader.ReadAsync(Cancelled));
        await third.StopAsync(Cancelled);

        clock.Jump(TimeSpan.FromMinutes(50));
        using var fourth = await StartAsync();
        Assert.Equal((14, 1), await begun.Reader.ReadAsync(Cancelled));
        await Eventually.Holds(async () => (await ReadRunsAsync(client)).Values.ToList() is ["interrupted", "failed"]);
        Assert.Null((await client.KeyValues.GetAsync("jobs/report/unfinished", cancellationToken: Cancelled)).KeyValue);
        await fourth.StopAsync(Cancelled);

        async Task<IHost> StartAsync()
        {
            var builder = BuilderWith(client, clock);
            builder.Services.AddScheduledJob("report", "0 * * * *", (_, run, token) =>
            {
                begun.Writer.TryWrite((run.ScheduledTime.Hour, run.Attempt));
                return run.ScheduledTime.Hour == 13 ? new TaskCompletionSource().Task.WaitAsync(token) : throw new IOException("No paper.");
            }).Configure(settings => (settings.RepeatsMax, settings.MissedRuns) = (2, MissedRuns.Skip));
            var host = builder.Build();
            await host.StartAsync(Cancelled);
            return host;
        }
    }

    [Fact]
    public async Task A_host_with_an_invalid_schedule_does_not_start()
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        using var host = Build(client, new JobClock(Noon), "0 25 * * *", Channel.CreateUnbounded<DateTimeOffset>());

        var refusal = await Assert.ThrowsAsync<OptionsValidationException>(() => host.StartAsync(Cancelled));

        Assert.StartsWith("Job 'report': Schedule is '0 25 * * *'; write a cron expression", refusal.Message, StringComparison.Ordinal);
    }

    [Theory, EveryServer(AndGrains = true)]
    public async Task A_host_that_begins_to_stop_leaves_the_next_run_to_another_one(ServerKind kind)
    {
        await using var client = servers.Connect(kind);
        var runs = Channel.CreateUnbounded<DateTimeOffset>();
        var clock = new JobClock(Noon);
        using var log = new ListLoggerProvider();
        using var stopping = Build(client, clock, "0 * * * *", runs, log: log);
        await stopping.StartAsync(Cancelled);
        await AwaitKeyAsync(client, "jobs/report/last");

        stopping.Services.GetRequiredService<IHostApplicationLifetime>().StopApplication();
        clock.Jump(TimeSpan.FromHours(1));
        await Eventually.Holds(() =>
        {
            clock.Advance(TimeSpan.FromMinutes(1));
            return runs.Reader.Count > 0 || Has(log, "Leaving the run 2026-01-01 13:00:00Z");
        });

        Assert.Equal(0, runs.Reader.Count);
        using var other = Build(client, clock, "0 * * * *", runs);
        await other.StartAsync(Cancelled);
        Assert.Equal(13, (await runs.Reader.ReadAsync(Cancelled)).Hour);
        await Task.WhenAll(stopping.StopAsync(Cancelled), other.StopAsync(Cancelled));
    }

    [Fact]
    public async Task The_log_has_the_next_times_and_warns_when_both_days_must_match()
    {
        await using var client = new CoordinationClient("http://127.0.0.1:1");
        using var log = new ListLoggerProvider();
        using var host = Build(client, new JobClock(Noon), "0 2 1 * MON", Channel.CreateUnbounded<DateTimeOffset>(), log: log);

        await host.StartAsync(Cancelled);

        await Eventually.Holds(() => Has(log, "runs only when both days of '0 2 1 * MON' match"));
        Assert.True(Has(log, "Mon 2026-06-01 02:00:00 +00:00, Mon 2027-02-01 02:00:00 +00:00, Mon 2027-03-01 02:00:00 +00:00."));
        await host.StopAsync(Cancelled);
    }

    [Fact]
    public async Task Two_applications_with_the_same_job_both_log_an_error()
    {
        await using var client = servers.Connect(ServerKind.Coordinator);
        using var shopLog = new ListLoggerProvider();
        using var mailLog = new ListLoggerProvider();
        using var shop = Create("Shop", shopLog);
        using var mail = Create("Mail", mailLog);
        await shop.StartAsync(Cancelled);
        await AwaitKeyAsync(client, "jobs/cleanup/last");
        Assert.False(Has(shopLog, "also has the job"));

        await mail.StartAsync(Cancelled);

        await Eventually.Holds(() => Has(mailLog, "The application Shop also has the job jobs/cleanup"));
        await Eventually.Holds(() => Has(shopLog, "The application Mail also has the job jobs/cleanup"));
        await Task.WhenAll(shop.StopAsync(Cancelled), mail.StopAsync(Cancelled));

        IHost Create(string application, ListLoggerProvider log)
        {
            var builder = BuilderWith(client, new JobClock(Noon));
            builder.Environment.ApplicationName = application;
            builder.Logging.AddProvider(log);
            builder.Services.AddCoordination().AddScheduledJob("cleanup", "0 2 * * *", static (_, _, _) => Task.CompletedTask);
            return builder.Build();
        }
    }

    private static bool Has(ListLoggerProvider log, string text) => log.Lines.Any(line => line.Contains(text, StringComparison.Ordinal));

    private static HostApplicationBuilder BuilderWith(CoordinationClient client, TimeProvider clock)
    {
        var builder = Host.CreateEmptyApplicationBuilder(new HostApplicationBuilderSettings());
        builder.Services.AddSingleton(client).AddSingleton(clock);
        return builder;
    }

    private static IHost Build(
        CoordinationClient client,
        TimeProvider clock,
        string schedule,
        Channel<DateTimeOffset> runs,
        Action<ScheduledJobSettings>? configure = null,
        ListLoggerProvider? log = null)
    {
        var builder = BuilderWith(client, clock);
        if (log is not null)
        {
            builder.Logging.AddProvider(log);
        }

        builder.Services.AddScheduledJob("report", schedule, (_, run, _) =>
        {
            runs.Writer.TryWrite(run.ScheduledTime);
            return Task.CompletedTask;
        }).Configure(settings => configure?.Invoke(settings));
        return builder.Build();
    }

    /// <summary>Sets the clocks forward, and returns the next run.</summary>
    private static async Task<DateTimeOffset> NextAsync(Channel<DateTimeOffset> runs, TimeSpan jump, params JobClock[] clocks)
    {
        foreach (var clock in clocks)
        {
            clock.Jump(jump);
        }

        // A service that has just read its clock starts its timer after the jump, so the timers must fire repeatedly.
        await Eventually.Holds(() =>
        {
            if (runs.Reader.TryPeek(out _))
            {
                return true;
            }

            foreach (var clock in clocks)
            {
                clock.Advance(TimeSpan.FromMinutes(1));
            }

            return false;
        });
        return await runs.Reader.ReadAsync(Cancelled);
    }

    private static async Task StopAfterRunAsync(IHost host, CoordinationClient client)
    {
        await Eventually.Holds(async () => !(await ReadRunsAsync(client)).ContainsValue("running"));
        await host.StopAsync(Cancelled);
    }

    /// <summary>Waits until a key was written.</summary>
    private static async Task AwaitKeyAsync(CoordinationClient client, Key key)
    {
        await using var changes = client.Watches.WatchAsync(key, new WatchOptions { StartRevision = 1 }, Cancelled)
            .GetAsyncEnumerator(Cancelled);
        Assert.True(await changes.MoveNextAsync());
    }

    /// <summary>Returns the states of the runs by time.</summary>
    private static async Task<SortedDictionary<string, string>> ReadRunsAsync(CoordinationClient client)
    {
        var found = await client.KeyValues.GetRangeAsync(KeyRange.Prefix("jobs/report/runs/"), cancellationToken: Cancelled);
        return new SortedDictionary<string, string>(
            found.KeyValues.ToDictionary(
                run => run.Key.ToString()["jobs/report/runs/".Length..],
                run => (string)JsonNode.Parse(run.Value.ToString())!["state"]!),
            StringComparer.Ordinal);
    }

    /// <summary>A clock whose timers advance without its wall time, so that waiting for a busy server does not make a run late.</summary>
    private sealed class JobClock(DateTimeOffset start) : FakeTimeProvider
    {
        private long _ticks = start.UtcTicks;

        public void Jump(TimeSpan time) => Interlocked.Add(ref _ticks, time.Ticks);

        public override DateTimeOffset GetUtcNow() => new(Interlocked.Read(ref _ticks), TimeSpan.Zero);
    }
}
