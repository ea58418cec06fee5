using System.Collections.Concurrent;
using Coordination.Silo.Contracts;
using Coordination.Silo.Hosting;
using Orleans;
using Orleans.Runtime;

namespace Coordination.Silo.Serving;

/// <summary>
/// Finds the layout of the store: in the node of this silo, or by asking the other silos if it has none. Their answers also show which
/// member runs in which silo, whatever names and addresses the application gives them. Thread-safe.
/// </summary>
internal sealed class SiloLayouts(
    LocalNode node, IClusterMembershipService membership, ILocalSiloDetails self, IGrainFactory grains, TimeProvider time)
{
    /// <summary>The time for which the answer of another silo is used again.</summary>
    private static readonly TimeSpan AgeMax = TimeSpan.FromMilliseconds(250);

    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromSeconds(2);

    private readonly Lock _lock = new();
    private readonly ConcurrentDictionary<ulong, (SiloAddress Silo, MembershipVersion Version)> _silos = new();
    private Round? _round;

    /// <summary>Returns the layout that the node of this silo knows; null without a node.</summary>
    public StoreLayout? FindOwn()
    {
        if (node.Find()?.Service?.GetLayout() is not { } layout)
        {
            return null;
        }

        // Silos of earlier releases find members by these names.
        var known = membership.CurrentSnapshot.Members;
        return layout with { Silos = layout.Silos.ToDictionary(static silo => silo.Key, silo => FindName(silo.Key) ?? silo.Value) };

        string? FindName(ulong member) => member == layout.Member ? self.Name
            : _silos.TryGetValue(member, out var found) ? known.GetValueOrDefault(found.Silo)?.Name
            : null;
    }

    /// <summary>Returns the layout; null if no silo with a node responds.</summary>
    public async Task<StoreLayout?> FindAsync() =>
        FindOwn() ?? (await AskOthersAsync(static _ => true) is { } other ? other.Layout with { Member = 0 } : null);

    /// <summary>Returns the active silo in which a member runs; null if none responds.</summary>
    public async Task<SiloAddress?> FindSiloAsync(ulong member)
    {
        var snapshot = membership.CurrentSnapshot;
        if (node.Find()?.MemberId == member)
        {
            return snapshot.GetSiloStatus(self.SiloAddress) == SiloStatus.Active ? self.SiloAddress : null;
        }

        // A member can only get another silo with a change of the membership.
        foreach (var outdated in _silos.Where(found => snapshot.GetSiloStatus(found.Value.Silo) != SiloStatus.Active))
        {
            _silos.TryRemove(outdated);
        }

        if (_silos.TryGetValue(member, out var known) && known.Version == snapshot.Version)
        {
            return known.Silo;
        }

        if (await AskOthersAsync(layout => layout.Member == member) is not { Silo: var silo })
        {
            return null;
        }

        _silos[member] = (silo, snapshot.Version);
        return silo;
    }

    /// <summary>Returns the first wanted answer, without waiting for silos that do not respond.</summary>
    private async Task<Answer?> AskOthersAsync(Func<StoreLayout, bool> isWanted)
    {
        var snapshot = membership.CurrentSnapshot;
        Round round;
        lock (_lock)
        {
            if (_round is null || _round.Version < snapshot.Version || time.GetElapsedTime(_round.AskedAt) > AgeMax)
            {
                var others = snapshot.Members.Values
                    .Where(silo => silo.Status == SiloStatus.Active && !silo.SiloAddress.Equals(self.SiloAddress));
                _round = new Round(
                    snapshot.Version, time.GetTimestamp(), [.. others.Select(silo => Task.Run(() => AskAsync(silo.SiloAddress)))]);
            }

            round = _round;
        }

        await foreach (var asking in Task.WhenEach(round.Answers))
        {
            if (await asking is { } answer && isWanted(answer.Layout))
            {
                return answer;
            }
        }

        return null;
    }

    private async Task<Answer?> AskAsync(SiloAddress silo)
    {
        try
        {
            var asking = StoreGrains.GetLayout(grains, silo).FindAsync();
            asking.Ignore();
            return await asking.WaitAsync(AnswerTimeout, time) is { } layout ? new Answer(silo, layout) : null;
        }
        catch (Exception)
        {
            // Orleans reports an unreachable silo with many exception types. The next round asks it again.
            return null;
        }
    }

    private sealed record Answer(SiloAddress Silo, StoreLayout Layout);

    private sealed record Round(MembershipVersion Version, long AskedAt, Task<Answer?>[] Answers);
}
