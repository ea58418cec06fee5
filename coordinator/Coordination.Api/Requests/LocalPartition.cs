using Coordination.Api.Admission;
using Coordination.Api.Applications;
using Coordination.Api.Requests.Checks;
using Coordination.Api.Requests.Space;
using Coordination.Api.Requests.Translation;
using Coordination.Api.Requests.Work;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Changes;
using Coordination.Partitioning.Corruption;
using Coordination.Partitioning.Memory;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Routing;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd;
using Coordination.Replication;
using Coordination.Replication.Capacity;
using Coordination.Replication.Proposals;
using Coordination.StateMachine;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Apply;
using Coordination.StateMachine.Commands;
using Coordination.StateMachine.Mvcc;
using Coordination.StateMachine.Mvcc.Index;
using Coordination.StateMachine.Partitions;
using Google.Protobuf;

namespace Coordination.Api.Requests;

/// <summary>
/// A partition of which this member has a replica. It checks and translates requests, and either reads a view or has a command applied.
/// <see cref="PartitionStores"/> has one for each replica, so that everything that writes counts against the same quota. Errors are
/// exceptions with etcd's code and text. Thread-safe.
/// </summary>
/// <param name="replica">The replica.</param>
/// <param name="first">The replica of partition 0.</param>
/// <param name="identity">The cluster and the member, for the headers of responses.</param>
/// <param name="space">The quota.</param>
/// <param name="budgets">The budgets of applications for bytes.</param>
/// <param name="uses">Selects the writes that a full store accepts.</param>
/// <param name="pending">Limits the memory of large writes until they are applied, in all partitions together.</param>
/// <param name="shown">The revisions that clients have seen.</param>
/// <param name="reads">Executes reads.</param>
/// <param name="checks">Checks the cost of writes.</param>
/// <param name="memory">The memory for clients.</param>
/// <param name="options">The limits of requests.</param>
internal sealed class LocalPartition(
    PartitionReplica replica, PartitionReplica first, NodeIdentity identity, SpaceGuard space, ByteBudgets budgets,
    SpaceUses uses, RequestMemory pending, ShownRevisions shown, BoundedReads reads, WriteChecks checks, ClientMemory memory,
    EtcdServiceOptions options) : ILocalPartition
{
    private const int PartKeysMax = 1000;
    private const long PartBytesMax = 512 * 1024;

    private readonly HistoryHashes _hashes = new();
    private readonly ClientTerm _term = new(first);
    private readonly ExpensiveWrites _expensive = new(replica.ResultBytesMax, options.RequestTimeout);
    private readonly ValueCopies _copies = new(replica, space, options.RequestTimeout);

    /// <inheritdoc/>
    public PartitionReplica Replica => replica;

    public NodeIdentity Identity => identity;

    public SpaceGuard Space => space;

    public SpaceUses Uses => uses;

    /// <summary>Gets the term that clients see.</summary>
    public ulong Term => _term.Of(replica.Term);

    /// <inheritdoc/>
    public async ValueTask<RangeResponse> RangeAsync(RangeRequest request, CommandCaller? caller)
    {
        RequestChecks.Check(request);
        var operation = RequestTranslation.ToRead(request);
        var view = await ViewAsync(request.Serializable).ConfigureAwait(false);
        while (true)
        {
            Admit(view.Access.CheckRead(caller, operation.Range));
            ApplyError error;
            OperationResult? result;
            try
            {
                (error, result) = await reads.ReadAsync(view, operation).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (MemoryRefusals.IsResponseTooLarge(refusal.Refusal) && StreamedRange.CanRead(operation)
                && CallMemory.Current is Ticket call && ReferenceEquals(call.StreamableRequest, request))
            {
                (error, result) = await reads.StreamAsync(replica, view, operation, call).ConfigureAwait(false);
            }

            if (error == ApplyError.None)
            {
                return ResponseTranslation.ToResponse((RangeResult)result!, Header(view.Revision));
            }

            view = await NewerAsync(view, error).ConfigureAwait(false);
        }
    }

    /// <inheritdoc/>
    public async ValueTask<PutResponse> PutAsync(PutRequest request, CommandCaller? caller)
    {
        try
        {
            await space.UseAsync(SpaceCost.Of(request, replica.View)).ConfigureAwait(false);
            RequestChecks.Check(request);
            var bytes = RequestSize.Check(request, options.MaxRequestBytes, replica.Id);
            var operation = RequestTranslation.ToOperation(request);
            ForeignLeases.Check(first, caller?.User, operation);
            using var budget = await budgets.AdmitAsync(caller, operation, this).ConfigureAwait(false);
            using var turn = await _copies.AdmitAsync(request).ConfigureAwait(false);
            using var permit = request.PrevKv || request.IgnoreValue ? await AdmitAsync(operation).ConfigureAwait(false) : null;
            var outcome = await WriteAsync(new PutCommand(operation) { Caller = caller }, bytes).ConfigureAwait(false);
            return ResponseTranslation.ToResponse(ResultOf<PutResult>(outcome), Header(outcome));
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.NoSpace && (request.Lease != 0 || request.IgnoreLease))
        {
            // Only a transaction can use the reserve.
            var txn = await TxnAsync(new TxnRequest { Success = { new RequestOp { RequestPut = request } } }, caller).ConfigureAwait(false);
            return new PutResponse { Header = txn.Header, PrevKv = txn.Responses[0].ResponsePut.PrevKv };
        }
    }

    /// <inheritdoc/>
    public async ValueTask<DeleteRangeResponse> DeleteRangeAsync(DeleteRangeRequest request, CommandCaller? caller)
    {
        await space.UseAsync(0).ConfigureAwait(false);
        RequestChecks.Check(request);
        var bytes = RequestSize.Check(request, options.MaxRequestBytes, replica.Id);
        var operation = RequestTranslation.ToOperation(request);
        using var permit = await AdmitAsync(operation).ConfigureAwait(false);
        var outcome = await WriteAsync(new DeleteRangeCommand(operation) { Caller = caller }, bytes).ConfigureAwait(false);
        return ResponseTranslation.ToResponse(ResultOf<DeleteRangeResult>(outcome), Header(outcome));
    }

    /// <inheritdoc/>
    public async ValueTask<TxnResponse> TxnAsync(TxnRequest request, CommandCaller? caller)
    {
        for (var use = SpaceUse.Data; ;)
        {
            try
            {
                // A full disk refuses even writes without a cost, but never a read. Sessions confirm their locks with reads.
                if (RequestChecks.IsReadOnly(request, out var isSerializable))
                {
                    RequestChecks.Check(request, options.MaxTransactionOperations);
                    var view = await ViewAsync(isSerializable).ConfigureAwait(false);
                    return await ReadAsync(RequestTranslation.ToOperation(request, isRead: true), view, caller).ConfigureAwait(false);
                }

                await space.UseAsync(SpaceCost.Of(request, replica.View), use).ConfigureAwait(false);
                RequestChecks.Check(request, options.MaxTransactionOperations);
                var bytes = RequestSize.Check(request, options.MaxRequestBytes, replica.Id);
                var operation = RequestTranslation.ToOperation(request);
                ForeignLeases.Check(first, caller?.User, operation);
                using var budget = await budgets.AdmitAsync(caller, operation, this).ConfigureAwait(false);
                using var turn = await _copies.AdmitAsync(request, use).ConfigureAwait(false);
                using var permit = await AdmitAsync(operation).ConfigureAwait(false);
                var command = new TxnCommand(operation) { Caller = caller, IgnoresQuota = use != SpaceUse.Data };
                var outcome = await WriteAsync(command, bytes).ConfigureAwait(false);
                return ResponseTranslation.ToResponse(ResultOf<TxnResult>(outcome), Header(outcome));
            }
            catch (RefusedException refusal) when (refusal.Refusal == Refusals.NoSpace && use == SpaceUse.Data)
            {
                // The refused attempt has changed nothing.
                var found = await UnlessStoppedAsync(uses.ClassifyAsync(request, replica.View, first)).ConfigureAwait(false);
                use = found != SpaceUse.Data ? found : throw new RefusedException(Refusals.NoSpace);
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask<TxnResult?> TryWriteAsync(KeyWrites writes, CommandCaller? caller)
    {
        var (bytes, cost) = (0, 0L);
        foreach (var write in writes.Items)
        {
            (bytes, cost) = (bytes + RequestSize.Estimate(write), cost + SpaceCost.Of(write));
        }

        if (bytes > options.MaxRequestBytes)
        {
            return null;
        }

        // The writes scan no range and load no value, so they need no check of their work.
        var operation = new TxnOperation([], writes, []);
        try
        {
            await space.UseAsync(cost).ConfigureAwait(false);
            ForeignLeases.Check(first, caller?.User, operation);
            using var budget = await budgets.AdmitAsync(caller, operation, this).ConfigureAwait(false);
            return ResultOf<TxnResult>(await WriteAsync(new TxnCommand(operation) { Caller = caller }, bytes).ConfigureAwait(false));
        }
        catch (RefusedException refusal) when (refusal.Refusal == Refusals.NoSpace)
        {
            // The caller sends a general transaction, which can use the reserve.
            return null;
        }
    }

    /// <inheritdoc/>
    public async ValueTask<CommandOutcome> ApplyAsync(Command command)
    {
        var outcome = await replica.ProposeAsync(command).ConfigureAwait(false);
        return outcome.End == ProposalEnd.Applied
            ? new CommandOutcome(outcome.Result.Error, outcome.Result.Revision)
            {
                JoinedKeys = (outcome.Result.Result as JoinProgress)?.Keys ?? 0,
            }
            : throw new RefusedException(Refusals.Of(outcome.End));
    }

    /// <inheritdoc/>
    public async ValueTask<IReadOnlyList<ByteString>> ReadLeaseKeysAsync(long lease)
    {
        await ReadAsync().ConfigureAwait(false);

        // A copy, because the state changes its own set.
        var keys = await ListAsync<byte[][]>(state => state.MeasureLeaseKeys(lease), state => [.. state.FindLeaseKeys(lease) ?? []])
            .ConfigureAwait(false);
        return Array.ConvertAll(keys, static key => Bytes.ToByteString(key));
    }

    /// <inheritdoc/>
    public async ValueTask<MoveProgress> ReadProgressAsync()
    {
        var view = await ReadAsync().ConfigureAwait(false);
        return new MoveProgress(view.Ownership.Phase, view.Received.Chunks, view.Received.LastKey);
    }

    /// <inheritdoc/>
    public ValueTask<AlarmResponse> ReadAlarmsAsync()
    {
        var response = new AlarmResponse { Header = Header(replica.View.Revision) };
        foreach (var alarm in replica.GetStatus().Alarms)
        {
            response.Alarms.Add(new AlarmMember { MemberID = alarm.Member, Alarm = (AlarmType)alarm.Kind });
        }

        return ValueTask.FromResult(response);
    }

    /// <inheritdoc/>
    public async ValueTask<RangeResponse> ReadPartAsync(RangeRequest request)
    {
        var view = replica.View;
        if (view.Revision < request.Revision || view.IsUnloaded)
        {
            view = await ReadAsync().ConfigureAwait(false);
        }

        var range = KeyRange.FromRequest(request.Key.Span, request.RangeEnd.Span);
        var keys = view.Revision < request.Revision
            ? throw new RefusedException(Refusals.FutureRevision)
            : view.ReadPart(range, request.Revision, [], PartKeysMax, PartBytesMax) ?? throw new RefusedException(Refusals.Compacted);
        var response = new RangeResponse { Header = Header(view.Revision), More = keys.Count > 0 };
        response.Kvs.AddRange(keys.Select(static key => new Protocol.Etcd.KeyValue
        {
            Key = Bytes.ToByteString(key.Key),
            Value = Bytes.ToByteString(key.Value),
            CreateRevision = key.CreateRevision,
            ModRevision = key.Revision.Main,
            Version = key.Version,
            Lease = key.Lease,
        }));
        return response;
    }

    /// <inheritdoc/>
    public async ValueTask<ProposalOutcome> ExecuteAsync(Command command)
    {
        if (replica.LacksEntries)
        {
            throw new RefusedException(Refusals.OfLagging(replica));
        }

        if (command is DeleteRangeCommand or TxnCommand or LeaseRevokeCommand && replica.IsAnyDiskFull())
        {
            await CheckDeletionAsync(command).ConfigureAwait(false);
        }

        var outcome = await replica.ProposeAsync(command).ConfigureAwait(false);
        if (outcome.End != ProposalEnd.Applied)
        {
            throw new RefusedException(Refusals.Of(outcome.End));
        }

        return outcome.Result.Error == ApplyError.None ? outcome : throw new RefusedException(Refusals.Of(outcome.Result.Error));
    }

    /// <summary>Has a command of a client applied.</summary>
    /// <exception cref="RefusedException">It was not applied, or that is unknown.</exception>
    public async ValueTask<ProposalOutcome> ExecuteAsync(Command command, ICaller caller)
    {
        while (true)
        {
            try
            {
                return await ExecuteAsync(command with { Caller = caller.Identify() }).ConfigureAwait(false);
            }
            catch (RefusedException refusal) when (refusal.Refusal == Refusals.AccessChanged)
            {
                // This replica has applied the change by now.
            }
        }
    }

    /// <inheritdoc/>
    public async ValueTask<StoreView> ReadAsync()
    {
        if (replica is { IsBypassed: true, IsBypassedForStall: false })
        {
            // The read would wait for entries that do not fit.
            throw new RefusedException(Refusals.LeftBehind);
        }

        var read = await replica.ReadAsync().ConfigureAwait(false);
        return read.IsConfirmed ? read.View : throw new RefusedException(Refusals.Of(read.End));
    }

    /// <inheritdoc/>
    public async ValueTask<StoreView> ReadNewerAsync()
    {
        // A query runs between batches of commands: the compaction that was seen is committed by then, and in the view.
        await QueryAsync(static state => state.AppliedIndex).ConfigureAwait(false);
        return await ReadAsync().ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public ValueTask<HashKVResponse> HashAsync(HashKVRequest request) => _hashes.FindAsync(this, request);

    /// <inheritdoc/>
    public async Task<T> QueryAsync<T>(Func<PartitionState, T> query)
    {
        // An unloaded state would answer that no lease exists.
        var (isLoaded, answer) = await UnlessStoppedAsync(
            replica.QueryAsync(state => state.View.IsUnloaded ? default : (true, query(state)))).ConfigureAwait(false);
        return isLoaded ? answer : throw new RefusedException(Refusals.AwaitsSnapshot);
    }

    /// <summary>
    /// Runs a query that copies a list. A long one reserves its memory first, and takes turns with expensive writes, because it occupies
    /// the applying thread as they do.
    /// </summary>
    /// <exception cref="RefusedException">The member has no memory for the list, or too many are waiting.</exception>
    public async Task<T> ListAsync<T>(Func<PartitionState, WriteCost> measure, Func<PartitionState, T> copy)
    {
        var (cost, list) = await QueryAsync(
            state => measure(state) is var size && ExpensiveWrites.IsCheap(size) ? (size, copy(state)) : (size, default(T)))
            .ConfigureAwait(false);
        if (ExpensiveWrites.IsCheap(cost))
        {
            return list!;
        }

        if (CallMemory.Current is { } call)
        {
            await call.TakeAsync(cost.Bytes * Math.Max(call.Copies, CallMemory.BufferedCopies)).ConfigureAwait(false);
        }

        using var permit = await _expensive.AdmitAsync(cost with { Bytes = 0 }).ConfigureAwait(false);
        return await QueryAsync(copy).ConfigureAwait(false);
    }

    /// <summary>Waits until the data of all compacted revisions is removed.</summary>
    public Task CompactionFinishedAsync() => UnlessStoppedAsync(AsResultAsync(replica.CompactionFinishedAsync()));

    /// <summary>Lets another member lead.</summary>
    public Task<LeadershipTransferEnd> TransferLeadershipAsync(ulong target) => UnlessStoppedAsync(replica.TransferLeadershipAsync(target));

    /// <summary>The header of an answer.</summary>
    public ResponseHeader Header(long revision) => Header(revision, replica.Term);

    /// <summary>The header of the answer to a command.</summary>
    public ResponseHeader Header(in ProposalOutcome outcome) => Header(outcome.Result.Revision, outcome.Term);

    /// <summary>
    /// Returns the current view for a serializable read, unless clients have seen a newer one; otherwise a linearizable view.
    /// </summary>
    private ValueTask<StoreView> ViewAsync(bool isSerializable)
    {
        var view = replica.View;
        return isSerializable && !view.IsUnloaded && view.Revision >= shown.Find(replica.Partition) ? new(view) : ReadAsync();
    }

    private ResponseHeader Header(long revision, ulong term) => new()
    {
        ClusterId = identity.ClusterId,
        MemberId = identity.MemberId,
        Revision = revision,
        RaftTerm = _term.Of(term),
    };

    private async ValueTask<TxnResponse> ReadAsync(TxnOperation operation, StoreView view, CommandCaller? caller)
    {
        while (true)
        {
            Admit(view.CheckAccess(caller, operation));
            var (error, result) = await reads.ReadAsync(view, operation).ConfigureAwait(false);
            if (error == ApplyError.None && result is not null)
            {
                return ResponseTranslation.ToResponse((TxnResult)result, Header(view.Revision));
            }

            view = await NewerAsync(view, error).ConfigureAwait(false);
        }
    }

    /// <summary>If a compaction passed the view while it was read, a newer one, which knows what can be read; else the refusal.</summary>
    private ValueTask<StoreView> NewerAsync(StoreView view, ApplyError error) =>
        error == ApplyError.Compacted && view.IsOvertaken
            ? ReadNewerAsync()
            : throw new RefusedException(Refusals.Of(error));

    private static void Admit(ApplyError error)
    {
        if (error != ApplyError.None)
        {
            throw new RefusedException(Refusals.Of(error));
        }
    }

    /// <summary>Refuses a write that needs too much work or memory, and lets an expensive one wait. Returns null for a cheap one.</summary>
    private async ValueTask<IDisposable?> AdmitAsync(Operation operation)
    {
        var cost = await checks.CheckAsync(replica.View, operation, space).ConfigureAwait(false);
        return ExpensiveWrites.IsCheap(cost) ? null : await _expensive.AdmitAsync(cost).ConfigureAwait(false);
    }

    /// <summary>Refuses a deletion whose tombstones do not fit, because something else has taken the space reserved for them.</summary>
    private async Task CheckDeletionAsync(Command command)
    {
        var bytes = await QueryAsync(state => state.EstimateDeletionBytes(command)).ConfigureAwait(false);
        if (!replica.CanDelete(bytes))
        {
            throw new RefusedException(RequestRefusals.DescribeTombstones(bytes));
        }
    }

    /// <summary>
    /// Has a client's command applied. The alarm CORRUPT is in partition 0, and stops the writes to all partitions. Partition 0 checks it
    /// when it applies a command.
    /// </summary>
    private ValueTask<ProposalOutcome> WriteAsync(Command command, int bytes)
    {
        if (first.IsCorrupt && replica != first)
        {
            throw new RefusedException(Refusals.Corrupt);
        }

        return bytes < RequestMemory.LargeBytesMin && !space.IsLogFull(bytes) ? ExecuteAsync(command) : WriteLargeAsync(command, bytes);
    }

    /// <summary>A large write is in memory several times: as a message, as a command, and in the batch for the log.</summary>
    private async ValueTask<ProposalOutcome> WriteLargeAsync(Command command, int bytes)
    {
        await space.TakeAsync(pending, bytes).ConfigureAwait(false);
        try
        {
            await space.WaitForLogAsync(bytes).ConfigureAwait(false);
            await memory.WaitForEntryAsync((long)bytes * CallMemory.BufferedCopies).ConfigureAwait(false);
            return await ExecuteAsync(command).ConfigureAwait(false);
        }
        finally
        {
            pending.Return(bytes);
        }
    }

    private static T ResultOf<T>(in ProposalOutcome outcome)
        where T : OperationResult =>
        outcome.Result.Result switch
        {
            T result => result,
            OversizedResult => throw new RefusedException(RequestRefusals.ResultTooLarge),
            var other => throw new InvalidOperationException($"A command that gives a {typeof(T).Name} gave {other}."),
        };

    private static async Task<bool> AsResultAsync(Task task)
    {
        await task.ConfigureAwait(false);
        return true;
    }

    private static async Task<T> UnlessStoppedAsync<T>(Task<T> answer)
    {
        try
        {
            return await answer.ConfigureAwait(false);
        }
        catch (InvalidOperationException)
        {
            // The replica's word for having stopped.
            throw new RefusedException(Refusals.Stopped);
        }
    }
}
