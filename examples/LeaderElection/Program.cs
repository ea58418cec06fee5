// Three processes elect a leader. The leader is killed, and another process takes over.
// usage: dotnet run --project examples/LeaderElection -- [ENDPOINT]     (ENDPOINT NAME: a candidate; this program starts three)
using System.Diagnostics;
using Coordination.Client;
using Coordination.Recipes;

var endpoint = args.FirstOrDefault() ?? "http://127.0.0.1:2379";
using var limit = new CancellationTokenSource(TimeSpan.FromMinutes(1));
try
{
    await using var client = new CoordinationClient(endpoint);
    var store = client.InNamespace("examples/leader-election/");
    await (args is [_, var name] ? CampaignAsync(store, name, limit.Token) : RunAsync(store, endpoint, limit.Token));
    return 0;
}
catch (Exception failure) when (failure is CoordinationException or OperationCanceledException or FormatException or ArgumentException)
{
    // The part before the @ can have a password.
    var server = endpoint.Split('@')[^1];
    await Console.Error.WriteLineAsync($"{server}: {(limit.IsCancellationRequested ? "timed out after one minute" : failure.Message)}");
    return 1;
}

// A candidate: campaigns, works while it leads, and campaigns again if it loses the leadership.
static async Task CampaignAsync(CoordinationNamespace store, string name, CancellationToken token)
{
    while (true)
    {
        await using var leadership = await ElectionOf(store).CampaignAsync(name, token);

        // The work that only one process may do at a time belongs here. Use leadership.WriteAsync for writes that must never happen
        // twice: the store rejects them after the leadership was lost.
        using var term = CancellationTokenSource.CreateLinkedTokenSource(token, leadership.LostToken);
        await Task.Delay(Timeout.Infinite, term.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}

static async Task RunAsync(CoordinationNamespace store, string endpoint, CancellationToken token)
{
    // The leases of candidates of an earlier run may not have expired yet.
    await store.KeyValues.DeleteRangeAsync(KeyRange.All, cancellationToken: token);
    Dictionary<string, Process> candidates = [];
    try
    {
        foreach (var name in (string[])["ann", "ben", "cem"])
        {
            candidates.Add(name, Start(endpoint, name));
            Console.WriteLine($"{name} is process {candidates[name].Id}.");
        }

        await KillFirstLeaderAsync(ElectionOf(store), candidates, token);
    }
    finally
    {
        foreach (var candidate in candidates.Values)
        {
            candidate.Kill();
            candidate.Dispose();
        }
    }
}

static async Task KillFirstLeaderAsync(Election election, Dictionary<string, Process> candidates, CancellationToken token)
{
    string? killed = null;
    await foreach (var leader in election.ObserveAsync(token))
    {
        if (leader is null)
        {
            continue;
        }

        // On a busy machine the killed candidate may have lost its lease before and campaigned again. That second key expires soon, too.
        var name = leader.Proposal.ToString();
        if (name == killed)
        {
            continue;
        }

        // Each leader has a greater epoch, so other systems can detect an outdated leader.
        Console.WriteLine($"{name} leads in epoch {leader.FencingToken}.");
        if (killed is not null)
        {
            return;
        }

        killed = name;
        candidates[name].Kill();
        Console.WriteLine($"{name} is killed. The next candidate leads when the lease of {name} expires.");
    }
}

static Election ElectionOf(CoordinationNamespace store) =>
    new(store, "report", new ElectionOptions { TimeToLive = TimeSpan.FromSeconds(2) });

static Process Start(string endpoint, string name)
{
    var program = Environment.ProcessPath ?? throw new InvalidOperationException("The path of this program is unknown.");
    return Process.Start(program, [endpoint, name]);
}
