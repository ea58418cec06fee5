using System.Globalization;
using Coordination.Processes.Languages;

namespace Coordination.Site.Tests.Applications.Mixed;

/// <summary>The client for Node or Python, in a worker process.</summary>
internal sealed class WorkerContender(Language language, WorkerSettings settings, Journal journal) : IContender
{
    private readonly Worker _worker = new(language, settings);

    public async Task<Grant?> Acquire(QueueName queue, CancellationToken stop)
    {
        var (id, acquiring) = _worker.Begin(queue.IsElection ? "campaign" : "lock", queue.Name, $"{language}", Timeout.InfiniteTimeSpan);
        var result = await acquiring.WaitAsync(stop);
        if (result is "unavailable" or "refused")
        {
            journal.Note($"{language}, {queue.FullName}: {result}");
            return null;
        }

        Assert.True(long.TryParse(result, CultureInfo.InvariantCulture, out var token), result);
        return new Grant(
            token, async () => await _worker.GetRemainingAsync(id) == 0, _worker.Begin("lost", id, limit: Timeout.InfiniteTimeSpan).Result,
            () => _worker.DoAsync("release", id));
    }

    public ValueTask DisposeAsync() => _worker.DisposeAsync();
}
