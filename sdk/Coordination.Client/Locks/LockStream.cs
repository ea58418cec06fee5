namespace Coordination.Client;

/// <summary>
/// Begins the operations of locks and registrations on the client's session, and waits for their outcomes. If a server has no sessions, as
/// etcd and earlier releases, all tickets are <see cref="LockOutcome.Refused"/>. Thread-safe.
/// </summary>
internal sealed class LockStream(Connections connections)
{
    /// <summary>The bytes that a retry and its number add to an acquisition, at most.</summary>
    private const int RetryBytes = 64;

    /// <summary>Begins the operation of a ticket. Returns null if the caller must use transactions and watches.</summary>
    public T? TryBegin<T>(T ticket)
        where T : LockTicket
    {
        // During a long outage, a unary call fails without waiting for its timeout.
        return ticket.Operation.CalculateSize() <= LockStreamClient.OperationBytesMax - RetryBytes
            && connections.Endpoints is not { LastFailure: not null, IsOutageKnown: true }
            && connections.Session.TryBegin(ticket)
            ? ticket
            : null;
    }

    /// <summary>Begins an acquisition. Returns null if the caller must use transactions and watches.</summary>
    public StreamedLock? TryAcquire(in LockEntry entry, TimeSpan timeToLive) =>
        TryBegin(new StreamedLock(entry, connections.Options.TimeProvider) { TimeToLive = timeToLive });

    /// <summary>Waits for the first outcome of a ticket. It is <see cref="LockOutcome.Late"/> after the client's request timeout.</summary>
    public Task<LockOutcome> WaitForEntryAsync(StreamedLock ticket, CancellationToken cancellationToken) => TraceIfNeededAsync(
        Rpc.Acquire, ticket, ticket.WaitAsync(LockStage.Entering, connections.Options.RequestTimeout, cancellationToken));

    /// <summary>Waits for the first outcome of a ticket, also through an outage.</summary>
    public Task<LockOutcome> WaitForEntryWithoutTimeoutAsync(StreamedLock ticket, CancellationToken cancellationToken) =>
        TraceIfNeededAsync(Rpc.Acquire, ticket, ticket.WaitAsync(LockStage.Entering, Timeout.InfiniteTimeSpan, cancellationToken));

    /// <summary>Waits for the outcome of a release that <see cref="TryRelease"/> has begun, or for the client's disposal.</summary>
    public Task<LockOutcome> WaitForReleaseAsync(StreamedLock ticket, TimeSpan timeout) =>
        TraceIfNeededAsync(Rpc.Release, ticket, ticket.WaitAsync(LockStage.Releasing, timeout, CancellationToken.None));

    /// <summary>Waits for the outcome of a registration's write, at most for the client's request timeout.</summary>
    /// <exception cref="UnavailableException">No server responded in time. The key may still be written.</exception>
    public Task<LockOutcome> WaitForWriteAsync(StreamedKey ticket, CancellationToken cancellationToken) => TraceAsync(
        Rpc.Register, ticket,
        ticket.Ended.WaitAsync(
            Durations.TimerDue(connections.Options.RequestTimeout), connections.Options.TimeProvider, cancellationToken));

    /// <summary>Returns the error for an operation that no server has answered in time. It may still take effect.</summary>
    public UnavailableException DescribeTimeout() =>
        new($"No server could serve in time: {connections.Endpoints.LastFailure ?? "no response"}", new TimeoutException());

    /// <inheritdoc cref="LockStreamClient.TryRelease"/>
    public bool TryRelease(StreamedLock ticket) => connections.Session.TryRelease(ticket);

    /// <inheritdoc cref="LockStreamClient.Forget"/>
    public void Forget(LockTicket ticket)
    {
        // This stage is final, so it needs no lock.
        if (ticket.Stage != LockStage.Ended)
        {
            connections.Session.Forget(ticket);
        }
    }

    private Task<LockOutcome> TraceIfNeededAsync(Rpc rpc, LockTicket ticket, Task<LockOutcome> answer) =>
        connections.Telemetry.IsObserved ? TraceAsync(rpc, ticket, answer) : answer;

    /// <summary>Waits for the outcome of an operation, and records the operation like a unary call.</summary>
    private async Task<LockOutcome> TraceAsync(Rpc rpc, LockTicket ticket, Task<LockOutcome> answer)
    {
        using var trace = connections.Telemetry.Begin(rpc);
        try
        {
            var outcome = await answer.ConfigureAwait(false);
            if (outcome == LockOutcome.Late)
            {
                trace.Fail(DescribeTimeout());
            }

            // A server without the stream gets no operation, and is no error.
            if (outcome == LockOutcome.Refused && ticket.Attempts > 0)
            {
                trace.Fail(nameof(LockOutcome.Refused), "The stream did not serve the operation; unary calls continue it.");
            }

            return outcome;
        }
        catch (TimeoutException)
        {
            var failure = DescribeTimeout();
            trace.Fail(failure);
            throw failure;
        }
        catch (OperationCanceledException cancelled)
        {
            trace.Fail(cancelled);
            throw;
        }
        finally
        {
            for (var attempts = ticket.Attempts; attempts > 0; attempts--)
            {
                trace.Attempt(connections.Session.Address ?? connections.Endpoints.Seeds[0]);
            }
        }
    }
}
