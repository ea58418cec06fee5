using System.Text;
using Coordination.Api.Locking.Waiters;
using Coordination.Api.Requests;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Grpc.Core;
using Duration = Google.Protobuf.WellKnownTypes.Duration;

namespace Coordination.Api.Recipes;

/// <summary>
/// The services <c>coordination.v1.Locks</c> and <c>Elections</c>. Both have the same keys below different prefixes, so
/// <see cref="Election"/> serves both. Keeps nothing between two calls, which can therefore go to different members. Thread-safe.
/// </summary>
internal sealed class HolderService(
    CoordinationClient client, LocalPartition home, WaiterTables tables, EtcdServiceOptions options, TimeProvider time)
{
    private const int ValueBytesMax = Locking.LockStreamRules.ValueBytesMax;

    private static readonly TimeSpan WaitMax = TimeSpan.FromMinutes(5);

    public Task<AcquireResponse> AcquireAsync(string prefix, AcquireRequest request, CancellationToken cancellationToken)
    {
        var election = ElectionOf(prefix, request.Name);
        var lease = RequestField.Session(request.LeaseId);
        if (Encoding.UTF8.GetByteCount(request.Value) > ValueBytesMax)
        {
            throw RequestField.Refuse("value", $"is longer than {ValueBytesMax} bytes");
        }

        return RunAsync(request.Wait, AcquireAsync, cancellationToken);

        async Task<AcquireResponse> AcquireAsync(Deadline wait, CancellationToken limit)
        {
            var isTry = wait.HasPassed && !request.KeepPosition;
            var acquired = isTry && await IsHeldByAnotherAsync(election, lease, limit).ConfigureAwait(false)
                ? null
                : await election.TryLeadForLeaseAsync(lease, request.Value, new ForeignWait(request.KeepPosition, wait.Token), limit)
                    .ConfigureAwait(false);
            return acquired is var (holder, _)
                ? new AcquireResponse { Holder = ToMessage(holder) }
                : throw new RpcException(new Status(StatusCode.Aborted, $"another session holds {election.Name}"));
        }
    }

    public async ValueTask<ReleaseHoldResponse> ReleaseAsync(string prefix, ReleaseHoldRequest request)
    {
        var election = ElectionOf(prefix, request.Name);
        var lease = RequestField.Session(request.LeaseId);
        var token = request.FencingToken > 0
            ? new FencingToken(request.FencingToken)
            : throw RequestField.Refuse("fencing_token", "is missing; without it, end the session");
        var holder = new Leader(election.KeyOf(lease), default, token, lease);
        var result = await RecipeErrors.RunAsync(() => election.CommitResignationAsync(holder, CancellationToken.None))
            .ConfigureAwait(false);
        return new ReleaseHoldResponse { Released = result.Succeeded };
    }

    public Task<GetHolderResponse> GetAsync(string prefix, GetHolderRequest request, CancellationToken cancellationToken)
    {
        var election = ElectionOf(prefix, request.Name);
        return RunAsync(request.Wait, GetAsync, cancellationToken);

        async Task<GetHolderResponse> GetAsync(Deadline wait, CancellationToken limit)
        {
            while (true)
            {
                var holder = await election.FindLeaderAsync(limit).ConfigureAwait(false);
                if (wait.HasPassed || (holder?.FencingToken.Value ?? 0) != request.FencingToken)
                {
                    return new GetHolderResponse { Holder = holder is null ? null : ToMessage(holder) };
                }

                try
                {
                    await WaitForChangeAsync(election, holder, wait.Token).ConfigureAwait(false);
                }
                catch (OperationCanceledException) when (wait.HasPassed)
                {
                    // This member may have been cut off during the wait. Only another read shows that the holder is the same.
                }
            }
        }
    }

    private static LockHolder ToMessage(Leader holder) => new()
    {
        LeaseId = holder.Lease.Value,
        FencingToken = holder.FencingToken.Value,
        Key = Encoding.UTF8.GetString(holder.Candidate.Bytes.Span),
        Value = Encoding.UTF8.GetString(holder.Proposal.Bytes.Span),
    };

    /// <summary>A full name is refused: with the prefix twice, it would not exclude the clients that take full names.</summary>
    private Election ElectionOf(string prefix, string name)
    {
        var shortName = RequestField.NestedName(name, "name");
        return shortName.StartsWith(prefix, StringComparison.Ordinal)
            ? throw RequestField.Refuse("name", $"begins with {prefix}, which the server adds; leave it out")
            : new Election(client.Root, prefix + shortName, new ElectionOptions { Table = tables });
    }

    /// <summary>Runs a call with its wait, and with a limit for its requests, which recipes would retry throughout an outage.</summary>
    private async Task<T> RunAsync<T>(Duration? given, Func<Deadline, CancellationToken, Task<T>> call, CancellationToken left)
    {
        var length = RequestField.FindTime(given, "wait", TimeSpan.Zero, WaitMax) ?? TimeSpan.Zero;
        using var wait = new Deadline(length, time, left);
        using var limit = new Deadline(length + options.RequestTimeout, time, left);
        try
        {
            return await RecipeErrors.RunAsync(() => call(wait, limit.Token)).ConfigureAwait(false);
        }
        catch (OperationCanceledException) when (!left.IsCancellationRequested)
        {
            throw new RpcException(RecipeErrors.TimedOut);
        }
    }

    /// <summary>Returns whether a try must fail and has no key to remove. Writes nothing.</summary>
    private async Task<bool> IsHeldByAnotherAsync(Election election, LeaseId lease, CancellationToken cancellationToken)
    {
        if (await election.FindLeaderAsync(cancellationToken).ConfigureAwait(false) is null
            || (await client.KeyValues.GetAsync(election.KeyOf(lease), cancellationToken: cancellationToken).ConfigureAwait(false))
                .KeyValue is not null)
        {
            return false;
        }

        await home.ReadAsync().ConfigureAwait(false);
        return await home.QueryAsync(state => state.FindLeaseKeys(lease.Value) is not null).ConfigureAwait(false)
            ? true
            : throw new RpcException(RecipeErrors.NoLease);
    }

    /// <summary>Waits for a new holder. While the lock is held, it watches only the holder's key, and ignores the waiters.</summary>
    private async Task WaitForChangeAsync(Election election, Leader? holder, CancellationToken cancellationToken)
    {
        if (holder is null)
        {
            await election.ObserveAsync(cancellationToken).AnyAsync(static leader => leader is not null, cancellationToken)
                .ConfigureAwait(false);
            return;
        }

        var owned = new OwnedKey(holder.Candidate, holder.FencingToken.Value);
        await tables.WaitForRemovalAsync(owned, cancellationToken).ConfigureAwait(false);

        // This is a single read, unless no table serves the key.
        var left = await KeyWait.UntilAsync(client.Root, owned.Key, key => !owned.IsHeldIn(key), cancellationToken).ConfigureAwait(false);
        if (left?.CreateRevision == owned.Revision)
        {
            await RemovalWatch.DeleteAsync(client.Root, owned).ConfigureAwait(false);
        }
    }
}
