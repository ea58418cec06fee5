namespace Coordination.Recipes;

/// <summary>Requests a handover of a leadership and waits for it. The candidates carry it out; see <see cref="Candidacy"/>.</summary>
internal sealed class Handover(CoordinationNamespace store, Election election)
{
    private readonly Key _key = election.Name.Append(SuccessionKeys.Handover);

    /// <summary>
    /// Returns the candidates that have a name as their proposal or lease. If there are none, it returns those with a generated proposal on
    /// the machine of that name, because earlier releases proposed the machine's name.
    /// </summary>
    public static List<KeyValue> FindNamed(List<KeyValue> queue, string name)
    {
        var named = queue.FindAll(key => key.Value == name || name.Equals(key.Lease.ToString(), StringComparison.OrdinalIgnoreCase));
        return named.Count > 0 ? named : queue.FindAll(key => UniqueId.FindMachine(key.Value.ToString()) == name);
    }

    /// <inheritdoc cref="Election.HandOverAsync"/>
    public async Task<Leader> RunAsync(string candidate, TimeSpan timeout, CancellationToken cancellationToken)
    {
        var queue = await ReadQueueAsync(cancellationToken).ConfigureAwait(false);
        var target = Choose(queue, candidate);
        if (target == queue[0])
        {
            return Leader.Of(target);
        }

        // The request ends with this session, also if this process dies.
        var session = await store.Leases.OpenSessionAsync(ElectionOptions.Default.TimeToLive, cancellationToken).ConfigureAwait(false);
        await using var disposal = session.ConfigureAwait(false);
        var request = HandoverDocument.For(target.Lease.Value).Write();
        await store.KeyValues.PutAsync(_key, request, new PutOptions { Lease = session.Id }, cancellationToken).ConfigureAwait(false);

        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        limit.CancelAfter(timeout);
        try
        {
            await foreach (var leader in election.ObserveAsync(limit.Token).ConfigureAwait(false))
            {
                if (leader?.Lease == target.Lease)
                {
                    return leader;
                }
            }
        }
        catch (OperationCanceledException) when (!cancellationToken.IsCancellationRequested)
        {
            // The state of the election shows the reason.
        }

        queue = await ReadQueueAsync(cancellationToken).ConfigureAwait(false);
        if (queue.Count > 0 && queue[0].Lease == target.Lease)
        {
            return Leader.Of(queue[0]);
        }

        var stored = (await store.KeyValues.GetAsync(_key, cancellationToken: cancellationToken).ConfigureAwait(false)).KeyValue;
        var reason = Explain(queue, target, stored is null ? null : HandoverDocument.Find(stored.Value.Bytes.Span));
        throw new TimeoutException($"'{candidate}' has not become the leader of {election.Name}: {reason}");
    }

    private async Task<List<KeyValue>> ReadQueueAsync(CancellationToken cancellationToken) => election.Order(
        (await store.KeyValues.GetRangeAsync(KeyRange.Prefix(election.Prefix), cancellationToken: cancellationToken).ConfigureAwait(false))
        .KeyValues);

    private KeyValue Choose(List<KeyValue> queue, string name) =>
        FindNamed(queue, name) switch
        {
            [var only] => only,
            [] when queue.Count == 0 => throw new InvalidOperationException($"The election {election.Name} has no candidates."),
            [] => throw new InvalidOperationException(
                $"The election {election.Name} has no candidate '{name}'. It has {string.Join(", ", queue.Select(NameOf))}."),
            var several when several[0].Value != name => throw new InvalidOperationException(
                $"Several candidates of {election.Name} run on '{name}'. Name one of them: {string.Join(", ", several.Select(NameOf))}."),
            var several => throw new InvalidOperationException(
                $"Several candidates of {election.Name} have the proposal '{name}'. Name one by its lease: "
                + $"{string.Join(", ", several.Select(static key => key.Lease))}."),
        };

    private static string Explain(List<KeyValue> queue, KeyValue target, HandoverDocument? handover)
    {
        const string Causes = "The process is dead, or uses a client without handovers, such as etcdctl or an earlier release.";
        return queue.FindIndex(key => key.Lease == target.Lease) switch
        {
            < 0 => "it is no candidate any more.",
            _ when handover?.IsFor(target.Lease.Value) != true => "another handover has replaced this one.",
            _ when handover.Accepted != true => $"it has not accepted the handover. {Causes}",
            1 => $"the leader {NameOf(queue[0])} has not resigned. It is still stopping its work, or does not support handovers.",
            _ => $"the candidate {NameOf(queue[1])} keeps its position before it. {Causes}",
        };
    }

    private static string NameOf(KeyValue candidate) => $"'{candidate.Value}'";
}
