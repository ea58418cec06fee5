namespace Coordination.Recipes;

/// <summary>
/// Writes and observes the key of a <see cref="KeptKey"/> on the client's lock stream. If the server has no such stream, or refuses an
/// operation, it uses transactions and a watch. Thread-safe.
/// </summary>
internal sealed class RegisteredKey(CoordinationNamespace store, Key key, TimeSpan timeToLive)
{
    /// <summary>Writes the key, whoever has it. Returns the revision.</summary>
    public async Task<long> TakeOverAsync(Value value, LeaseId lease, CancellationToken cancellationToken)
    {
        var present = default(KeyState);
        while (await TryWriteOnStreamAsync(value, lease, present.Revision, cancellationToken).ConfigureAwait(false) is { } result)
        {
            present = result.Present;
            if (result.IsWritten)
            {
                return present.Revision;
            }
        }

        return (await store.KeyValues.PutAsync(key, value, new PutOptions { Lease = lease }, cancellationToken).ConfigureAwait(false))
            .Revision;
    }

    /// <summary>
    /// Writes the key, or deletes it for null, if it has a revision. So an abandoned write that arrives late cannot undo newer ones. An
    /// earlier attempt whose response was lost also counts as written.
    /// </summary>
    public async Task<(bool IsWritten, KeyState Present)> WriteAsync(
        Value? value, LeaseId lease, long revision, CancellationToken cancellationToken)
    {
        if (await TryWriteOnStreamAsync(value, lease, revision, cancellationToken).ConfigureAwait(false) is { } result)
        {
            return result;
        }

        var write = value is { } content ? Operation.Put(key, content, new PutOptions { Lease = lease }) : Operation.Delete(key);
        var answer = await store.KeyValues.When(Condition.ModRevision(key, Comparison.Equal, revision)).Then(write).Else(Operation.Get(key))
            .CommitAsync(cancellationToken).ConfigureAwait(false);
        if (answer.Succeeded)
        {
            return (true, value is null ? default : new KeyState(answer.Revision, lease));
        }

        var present = ((GetResult)answer.Results[0]).KeyValue;
        return (present is null ? value is null : present.Lease == lease && present.Value == value, StateOf(present));
    }

    /// <summary>Passes the states of the key after a revision to a function, until that returns true. Returns that state.</summary>
    public async Task<KeyState> ObserveAsync(long writtenAt, Predicate<KeyState> isReached, CancellationToken cancellationToken)
    {
        if (store.LockStream.TryBegin(StreamedKey.Observe(store.Prefix.Append(key), timeToLive)) is { } ticket)
        {
            try
            {
                await foreach (var state in ticket.States.ReadAllAsync(cancellationToken).ConfigureAwait(false))
                {
                    writtenAt = 0;
                    if (isReached(state))
                    {
                        return state;
                    }
                }
            }
            finally
            {
                store.LockStream.Forget(ticket);
            }
        }

        return StateOf(await KeyWait.UntilAsync(store, key, present => isReached(StateOf(present)), cancellationToken, writtenAt)
            .ConfigureAwait(false));
    }

    private static KeyState StateOf(KeyValue? present) => present is null ? default : new(present.ModRevision, present.Lease);

    /// <summary>Returns null if the stream does not serve the write.</summary>
    private async Task<(bool IsWritten, KeyState Present)?> TryWriteOnStreamAsync(
        Value? value, LeaseId lease, long revision, CancellationToken cancellationToken)
    {
        cancellationToken.ThrowIfCancellationRequested();
        if (store.LockStream.TryBegin(StreamedKey.Register(store.Prefix.Append(key), value, lease, revision)) is not { } ticket)
        {
            return null;
        }

        try
        {
            var outcome = await store.LockStream.WaitForWriteAsync(ticket, cancellationToken).ConfigureAwait(false);
            return ticket.States.TryRead(out var present) ? (outcome == LockOutcome.Registered, present) : null;
        }
        finally
        {
            store.LockStream.Forget(ticket);
        }
    }
}
