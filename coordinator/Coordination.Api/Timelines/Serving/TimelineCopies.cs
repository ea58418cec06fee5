using Coordination.Api.Timelines.Keeping;
using ClusterMember = Coordination.Partitioning.Members.ClusterMember;

namespace Coordination.Api.Timelines.Serving;

/// <summary>
/// Copies the records that this member has missed from the other members, so that timelines outlast the replacement of all of them. That
/// also corrects the times of writes that this member has applied late. Owns a background task.
/// </summary>
internal sealed class TimelineCopies : IAsyncDisposable
{
    /// <summary>Covers the difference between clocks, and writes that were under way.</summary>
    private const long OverlapMilliseconds = 60_000;

    /// <summary>The number of times that a member which does not respond is asked.</summary>
    private const int AttemptsMax = 10;

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(30);

    private readonly TimelineKeeper _keeper;
    private readonly TimelinePeers _peers;
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    public TimelineCopies(TimelineKeeper keeper, TimelinePeers peers, TimeProvider time)
    {
        (_keeper, _peers) = (keeper, peers);
        _running = RunAsync(time, _stopping.Token);
    }

    /// <summary>Adds a page of another member's records. Open ones only correct known ones, because nothing here would end them.</summary>
    public static TimelinePart Import(TimelineStore store, TimelinePart page)
    {
        foreach (var (name, record) in page.Records)
        {
            if (record.Ending != Ending.Open)
            {
                store.Merge(name, record);
            }
            else if (store.Find(name)?.Contains(record) == true)
            {
                store.Merge(name, record with { Ending = Ending.Unobserved });
            }
        }

        return page;
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        await _stopping.CancelAsync().ConfigureAwait(false);
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }

    private async Task RunAsync(TimeProvider time, CancellationToken stopping)
    {
        var (failures, failedSince) = (0, 0L);
        HashSet<ulong> copied = [];
        while (true)
        {
            var since = await _keeper.Missed.TakeAsync(stopping).ConfigureAwait(false);
            if (failures == 0 || since != failedSince)
            {
                copied.Clear();
            }

            foreach (var member in _peers.Others.Where(member => !copied.Contains(member.Id)))
            {
                _ = await TryCopyAsync(member, since - OverlapMilliseconds, stopping).WaitAsync(stopping).ConfigureAwait(false)
                    && copied.Add(member.Id);
            }

            (failures, failedSince) = (_peers.Others.All(member => copied.Contains(member.Id)) ? 0 : (failures + 1) % AttemptsMax, since);
            if (failures > 0)
            {
                _keeper.Missed.Add(since);
            }

            await Task.Delay(Pause, time, stopping).ConfigureAwait(false);
        }
    }

    private async Task<bool> TryCopyAsync(ClusterMember member, long from, CancellationToken stopping)
    {
        var question = new TimelineQuestion { Kind = TimelineQuestion.Types.Kind.Copy, From = from };
        TimelinePart? first = null;
        while (!stopping.IsCancellationRequested && await _peers.AskAsync(member, question).ConfigureAwait(false) is { } page
            && await _keeper.RunAsync(store => Import(store, page)).ConfigureAwait(false) is not null)
        {
            first ??= page;
            if (!page.More)
            {
                return await _keeper.RunAsync(store => store.Coverage.Import(first, from)).ConfigureAwait(false) is not null;
            }

            (question.AfterName, question.AfterRevision) = (page.Names[^1].Name, page.Names[^1].Records[^1].Revision);
        }

        return false;
    }
}
