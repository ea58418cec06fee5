using System.Diagnostics;
using Coordination.Benchmarks.Proxies;
using Coordination.Client;
using Coordination.Fixtures;
using Coordination.ProxyScenarios;

namespace Coordination.Benchmarks.Leaders;

/// <summary>Measures what clients of a proxy see when the leader of a service changes. The instances are in this process.</summary>
internal sealed class LeaderFigures(Uri store, CoordinationClient client, Contender proxy, HttpClient http, CancellationToken cancellation)
{
    private const int Clients = 8;

    /// <summary>Returns the failed requests and the longest one, while three instances pass the leadership on.</summary>
    public async Task<string> HandOverAsync(int handovers)
    {
        const string Name = "handover";
        var service = new ElectedService(client, Name, cancellation);
        await using var first = await LeaderHost.StartAsync(store, Name, "0");
        await service.UntilLeader("0");
        await using var second = await LeaderHost.StartAsync(store, Name, "1");
        await using var third = await LeaderHost.StartAsync(store, Name, "2");
        await service.UntilCandidates(3);
        await using var load = await StartLoadAsync(Name);
        var warm = Stopwatch.GetTimestamp();
        for (var round = 1; round <= handovers; round++)
        {
            await service.Election.HandOverAsync($"{round * 2 % 3}", TimeSpan.FromMinutes(1), cancellation);
            await service.UntilCandidates(3);
            await load.WaitForRequests(2);
        }

        await load.DisposeAsync();
        var longest = load.Successes.Where(success => success.At > warm).Max(static success => success.Duration);
        return FormattableString.Invariant($"{Summarize(load)}; the longest took {longest.TotalMilliseconds:0} ms");
    }

    /// <summary>Returns the time from the election of a killed leader's successor to its first response.</summary>
    public async Task<string> CrashAsync(int crashes)
    {
        const string Name = "crash";
        var service = new ElectedService(client, Name, cancellation);
        List<double> delays = [];
        var leader = await LeaderHost.StartAsync(store, Name, "0");
        await service.UntilLeader("0");
        await using var load = await StartLoadAsync(Name);
        for (var round = 1; round <= crashes; round++)
        {
            var id = $"{round}";
            var next = await LeaderHost.StartAsync(store, Name, id);
            await service.UntilCandidates(2);
            var elected = ObserveAsync(service, id);
            await leader.KillAsync();
            await service.ExpireLeaderAsync();
            var electedAt = await elected;
            var answeredAt = await Eventually.Returns(
                () => Task.FromResult(load.Successes.FirstOrDefault(one => one.Response.StartsWith($"{id} ", StringComparison.Ordinal)).At),
                static at => at != 0, options: new WaitOptions { Cancellation = cancellation });
            delays.Add(Stopwatch.GetElapsedTime(electedAt, answeredAt).TotalMilliseconds);
            await leader.DisposeAsync();
            leader = next;
        }

        await load.DisposeAsync();
        await leader.DisposeAsync();
        delays.Sort();
        return FormattableString.Invariant($"median {delays[delays.Count / 2]:0} ms, longest {delays[^1]:0} ms; {Summarize(load)}");
    }

    private static string Summarize(WriteLoad load) =>
        $"{load.Failures.Count} of {load.Successes.Count + load.Failures.Count} requests failed";

    private async Task<WriteLoad> StartLoadAsync(string service)
    {
        await proxy.UntilAnsweredAsync($"/{service}/read", cancellation);
        var load = new WriteLoad([.. Enumerable.Repeat(WriteLoad.Post(http, $"/{service}/write"), Clients)]);
        await load.WaitForRequests(2);
        return load;
    }

    /// <summary>Returns the timestamp at which an observer sees that an instance is elected.</summary>
    private async Task<long> ObserveAsync(ElectedService service, string id)
    {
        await service.Election.ObserveAsync(cancellation).FirstAsync(elected => elected?.Proposal == id, cancellation);
        return Stopwatch.GetTimestamp();
    }
}
