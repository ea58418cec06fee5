using Coordination.Client;
using Coordination.Recipes;

namespace Coordination.Site.Tests.Applications;

/// <summary>
/// Three processes that compete for a busy lock, a lock that is held during a whole step, and a leadership. The locks are in a partition.
/// </summary>
internal sealed class Billing(Journal journal)
{
    private static readonly TimeSpan Interval = TimeSpan.FromMilliseconds(200);

    private readonly FencedResource _busy = new("locks/busy", journal);
    private readonly FencedResource _long = new("locks/long", journal);
    private readonly FencedResource _election = new("elections/billing", journal);
    private volatile TaskCompletionSource _stepEnded = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Dictionary<string, List<string>> _queues = [];
    private int _losses;

    public IEnumerable<FencedResource> Resources => [_busy, _long, _election];

    public HoldRecord Record { get; } = new();

    /// <summary>Gets the number of holders that have lost their lock or leadership.</summary>
    public int Losses => Volatile.Read(ref _losses);

    public void Start(CoordinationClient client, Background background)
    {
        var options = new LockOptions { TimeToLive = Workload.TimeToLive, MaxHoldTime = Timeout.InfiniteTimeSpan };
        var rare = new DistributedMutex(client.Root, _long.Name, options);
        var election = new Election(client.Root, _election.Name, new ElectionOptions { TimeToLive = Workload.TimeToLive });
        StartBusy(client, background);
        background.Repeat(_long.Name, Interval, async stop =>
        {
            await using var handle = await rare.AcquireAsync(stop);
            await Hold(_long, handle.FencingToken, () => handle.IsLost, () => UntilStepEnds(handle.LostToken, stop));
        });
        background.Repeat(_election.Name, Interval, async stop =>
        {
            await using var leader = await election.CampaignAsync("billing", stop);
            await Hold(_election, leader.FencingToken, () => leader.IsLost, () => UntilStepEnds(leader.LostToken, stop));
        });
    }

    /// <summary>Starts a process that competes only for the busy lock.</summary>
    public void StartBusy(CoordinationClient client, Background background)
    {
        var busy = new DistributedMutex(client.Root, _busy.Name, new LockOptions { TimeToLive = Workload.TimeToLive });
        background.Repeat(_busy.Name, Interval, async stop =>
        {
            await using var handle = await busy.AcquireAsync(stop);
            await Hold(_busy, handle.FencingToken, () => handle.IsLost, () => handle.PutAsync("locks/busy-state", "used", stop));
        });
    }

    /// <summary>Checks that the waiters have kept their order, and that each lock and the leadership gets a new holder.</summary>
    public async Task Check(CoordinationClient root)
    {
        foreach (var (name, queue) in await ReadQueues(root))
        {
            var before = _queues.GetValueOrDefault(name, []);
            Assert.Equal(before.Intersect(queue), queue.Intersect(before));
        }

        foreach (var resource in Resources)
        {
            var uses = resource.Uses;
            await Wait.While(() =>
            {
                if (resource.Uses > uses)
                {
                    return null;
                }

                EndStep();
                return $"{resource.Name} gets no new holder";
            });
        }

        _queues = await ReadQueues(root);
    }

    private void EndStep()
    {
        var ended = _stepEnded;
        _stepEnded = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        ended.SetResult();
    }

    private async Task UntilStepEnds(CancellationToken lost, CancellationToken stop)
    {
        using var either = CancellationTokenSource.CreateLinkedTokenSource(lost, stop);
        await _stepEnded.Task.WaitAsync(either.Token).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    private async Task Hold(FencedResource resource, FencingToken token, Func<bool> isLost, Func<Task> work)
    {
        var start = DateTime.UtcNow;
        await resource.Enter(token.Value, () => Task.FromResult(isLost()));
        try
        {
            await work();
        }
        catch (LockLostException)
        {
            // The holder has noticed its loss.
        }
        finally
        {
            resource.Leave(token.Value);
            var hasLost = isLost();
            Record.Add(resource.Name, token.Value, start, hasLost);
            if (hasLost)
            {
                journal.Note($"the holder {token.Value} has lost {resource.Name}");
                Interlocked.Increment(ref _losses);
            }
        }
    }

    private async Task<Dictionary<string, List<string>>> ReadQueues(CoordinationClient root)
    {
        Dictionary<string, List<string>> queues = [];
        foreach (var name in Resources.Select(static resource => resource.Name))
        {
            var keys = (await Wait.For(() => root.KeyValues.GetRangeAsync(KeyRange.Prefix($"{name}/")))).KeyValues;
            Assert.Distinct(keys.Select(static key => key.CreateRevision));

            // A client reuses its lease, and so its key, for the next acquisition. The value has the time at which a waiter joined.
            queues[name] = [.. keys.OrderBy(static key => key.CreateRevision).Select(static key => $"{key.Key} {key.Value}")];
        }

        return queues;
    }
}
