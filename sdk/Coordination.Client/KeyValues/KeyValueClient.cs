using System.Runtime.CompilerServices;
using V1 = Coordination.Protocol.V1;

namespace Coordination.Client;

/// <summary>
/// Reads and writes keys. Reads are retried on other endpoints until one responds or <see cref="CoordinationClientOptions.RequestTimeout"/>
/// has passed. Writes are retried only if they were certainly not applied; otherwise they fail with an
/// <see cref="OutcomeUnknownException"/>. Cancellation does not undo a write that was sent. Thread-safe.
/// </summary>
public sealed class KeyValueClient
{
    /// <summary>The default number of keys in a page of a range.</summary>
    public const int PageSizeDefault = 1000;

    private readonly UnaryCaller _caller;
    private readonly KeyPrefix _prefix;

    internal KeyValueClient(UnaryCaller caller, KeyPrefix prefix)
    {
        _caller = caller;
        _prefix = prefix;
    }

    /// <summary>Reads one key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">How it is read.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="CompactedException">The revision of the options has been compacted.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<GetResult> GetAsync(Key key, ReadOptions? options = null, CancellationToken cancellationToken = default) =>
        Translation.Get(_prefix, await RangeAsync(Translation.Get(_prefix, key, options), cancellationToken).ConfigureAwait(false));

    /// <summary>Returns the id and the current revision of the store, with a linearizable read.</summary>
    /// <param name="key">
    /// A key that the user may read, whether it exists or not. It selects the partition whose revision is returned.
    /// </param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="RequestRefusedException">The user may not read the key.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<StoreIdentity> IdentifyAsync(Key key, CancellationToken cancellationToken = default)
    {
        var response = await RangeAsync(Translation.Get(_prefix, key, options: null), cancellationToken).ConfigureAwait(false);
        return new StoreIdentity(response.Header.ClusterId, response.Header.Revision) { Term = response.Header.RaftTerm };
    }

    /// <summary>Reads the keys of a range in one response; for large ranges see <see cref="GetPagesAsync"/>.</summary>
    /// <param name="range">The range.</param>
    /// <param name="options">The limit, the order and the read options.</param>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="CompactedException">The revision of the options has been compacted.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<RangeResult> GetRangeAsync(
        KeyRange range, RangeOptions? options = null, CancellationToken cancellationToken = default) =>
        Translation.Range(_prefix, await RangeAsync(Translation.Range(_prefix, range, options), cancellationToken).ConfigureAwait(false));

    /// <summary>
    /// Reads a range of any size in pages. All pages show the same revision: that of the options, or the current one when the first page is
    /// read. An empty range returns one empty page.
    /// </summary>
    /// <param name="range">The keys.</param>
    /// <param name="options">How they are read.</param>
    /// <param name="pageSize">The largest number of keys of a page; above 0.</param>
    /// <param name="cancellationToken">Cancels the read.</param>
    /// <exception cref="CompactedException">The revision was compacted before the last page was read.</exception>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async IAsyncEnumerable<RangePage> GetPagesAsync(
        KeyRange range,
        ReadOptions? options = null,
        int pageSize = PageSizeDefault,
        [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentOutOfRangeException.ThrowIfNegativeOrZero(pageSize);
        var request = Translation.Range(
            _prefix, range, new RangeOptions { Read = options ?? ReadOptions.Default, Limit = pageSize });
        while (true)
        {
            Protocol.Etcd.RangeResponse response;
            try
            {
                response = await _caller.CallAsync(
                    Rpc.Range, (endpoint, call) => _caller.Pages.Read(endpoint.KeyValues, request, call), cancellationToken,
                    requireLeader: !request.Serializable, request).ConfigureAwait(false);
            }
            catch (RequestRefusedException refusal) when (request.Limit > 1 && CallFailure.IsResponseTooLarge(refusal))
            {
                request = request.Clone();
                request.Limit = Math.Max(1, request.Limit / 4);
                continue;
            }

            if (request.Revision <= 0)
            {
                request.Revision = response.Header.Revision;
            }

            yield return new RangePage(Translation.KeyValues(_prefix, response.Kvs), request.Revision) { Term = response.Header.RaftTerm };
            if (!response.More)
            {
                yield break;
            }

            request = request.Clone();
            request.Key = new Key(response.Kvs[^1].Key.Memory).Next().ToByteString();
        }
    }

    /// <summary>Writes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="value">The value.</param>
    /// <param name="options">How it is written.</param>
    /// <param name="cancellationToken">Cancels the call; a write that was already sent may still be applied.</param>
    /// <exception cref="RequestRefusedException">
    /// The server refused the write, for example because it is too large or the store is full.
    /// </exception>
    /// <exception cref="LeaseNotFoundException">The lease of the options does not exist.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public async Task<PutResult> PutAsync(Key key, Value value, PutOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = Translation.Put(_prefix, key, value, options);
        var response = await _caller.CallAsync(
            Rpc.Put, (endpoint, call) => _caller.WritesOf(endpoint, request).PutAsync(request, call), cancellationToken, request: request)
            .ConfigureAwait(false);
        return Translation.Put(_prefix, response);
    }

    /// <summary>Deletes a key.</summary>
    /// <param name="key">The key.</param>
    /// <param name="options">The contents of the response.</param>
    /// <param name="cancellationToken">Cancels the call; a deletion that was already sent may still be applied.</param>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public Task<DeleteResult> DeleteAsync(Key key, DeleteOptions? options = null, CancellationToken cancellationToken = default) =>
        DeleteRangeAsync(KeyRange.Of(key), options, cancellationToken);

    /// <summary>Deletes the keys of a range atomically.</summary>
    /// <param name="range">The keys.</param>
    /// <param name="options">The contents of the response.</param>
    /// <param name="cancellationToken">Cancels the call; a deletion that was already sent may still be applied.</param>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public async Task<DeleteResult> DeleteRangeAsync(
        KeyRange range, DeleteOptions? options = null, CancellationToken cancellationToken = default)
    {
        var request = Translation.Delete(_prefix, range, options);
        var response = await _caller.CallAsync(
            Rpc.DeleteRange, (endpoint, call) => endpoint.KeyValues.DeleteRangeAsync(request, call), cancellationToken, request: request)
            .ConfigureAwait(false);
        return Translation.Delete(_prefix, response);
    }

    /// <summary>Begins a transaction.</summary>
    /// <param name="conditions">The conditions for the operations of <c>Then</c>.</param>
    public Transaction When(params ReadOnlySpan<Condition> conditions) => new(this, [.. conditions], [], []);

    /// <inheritdoc cref="When(ReadOnlySpan{Condition})"/>
    public Transaction When(params Condition[] conditions) => When(new ReadOnlySpan<Condition>(conditions));

    /// <summary>
    /// Discards the history of all keys before a revision, also outside the namespace. The revision itself stays readable.
    /// </summary>
    /// <param name="revision">The revision.</param>
    /// <param name="cancellationToken">Cancels the call; a compaction that was already sent may still be applied.</param>
    /// <exception cref="CompactedException">The revision has already been compacted.</exception>
    /// <exception cref="RequestRefusedException">The revision does not exist yet.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public Task CompactAsync(long revision, CancellationToken cancellationToken = default) =>
        SendAsync(new Etcd.CompactionRequest { Revision = revision }, cancellationToken);

    /// <summary>
    /// Compacts like <see cref="CompactAsync"/>, and waits until the server has removed the history from its disk. For a large store that
    /// can exceed <see cref="CoordinationClientOptions.RequestTimeout"/>; the removal then continues in the background.
    /// </summary>
    /// <param name="revision">The revision.</param>
    /// <param name="cancellationToken">Cancels the call; a compaction that was already sent may still be applied.</param>
    /// <exception cref="CompactedException">The revision has already been compacted.</exception>
    /// <exception cref="RequestRefusedException">The revision does not exist yet.</exception>
    /// <exception cref="OutcomeUnknownException">The response was lost; the change may or may not have been applied.</exception>
    /// <exception cref="UnavailableException">No server responded in time; nothing was changed.</exception>
    public Task CompactPhysicallyAsync(long revision, CancellationToken cancellationToken = default) =>
        SendAsync(new Etcd.CompactionRequest { Revision = revision, Physical = true }, cancellationToken);

    /// <summary>
    /// Returns the age from which the store compacts history automatically when it needs the space. Returns null if it does not:
    /// it has a fixed retention, is an earlier release, or is etcd.
    /// </summary>
    /// <param name="cancellationToken">Cancels the call.</param>
    /// <exception cref="UnavailableException">No server responded in time.</exception>
    public async Task<TimeSpan?> FindSelfCompactionAsync(CancellationToken cancellationToken = default)
    {
        try
        {
            var response = await _caller.CallAsync(
                Rpc.GetSelfCompaction,
                static (endpoint, call) => new V1.Partitions.PartitionsClient(endpoint.Calls).GetSelfCompactionAsync(new(), call),
                cancellationToken).ConfigureAwait(false);
            return response.Enabled ? TimeSpan.FromSeconds(response.KeptSeconds) : null;
        }
        catch (RequestRefusedException unknown) when (unknown.Error == CoordinationError.NotSupported)
        {
            return null;
        }
    }

    /// <summary>Returns the quota of a member in bytes; null if it has none or does not report it, like etcd before 3.6.</summary>
    internal async Task<long?> FindQuotaAsync()
    {
        try
        {
            var status = await _caller.CallAsync(
                Rpc.Status, static (endpoint, call) => endpoint.Maintenance.StatusAsync(new(), call), CancellationToken.None)
                .ConfigureAwait(false);
            return status.DbSizeQuota > 0 ? status.DbSizeQuota : null;
        }
        catch (RequestRefusedException refusal) when (refusal.Error is CoordinationError.NotSupported or CoordinationError.PermissionDenied)
        {
            return null;
        }
    }

    internal async Task<TransactionResult> CommitAsync(Transaction transaction, CancellationToken cancellationToken)
    {
        var request = transaction.ToProtocol(_prefix);
        var response = await _caller.CallAsync(
            transaction.IsRead() ? Rpc.ReadingTransaction : Rpc.Transaction,
            (endpoint, call) => endpoint.KeyValues.TxnAsync(request, call),
            cancellationToken,
            request: request).ConfigureAwait(false);
        return transaction.ReadResponse(_prefix, response, response.Header.Revision);
    }

    internal async Task<TransactionResult> CommitRepeatablyAsync(
        Transaction transaction, Action? onRetry, CancellationToken cancellationToken)
    {
        var request = transaction.ToProtocol(_prefix);
        var attempts = 0;
        var response = await _caller.CallAsync(
            Rpc.RepeatableTransaction,
            (endpoint, call) =>
            {
                if (attempts++ > 0)
                {
                    onRetry?.Invoke();
                }

                return _caller.WritesOf(endpoint, request).TxnAsync(request, call);
            },
            cancellationToken,
            request: request).ConfigureAwait(false);
        return transaction.ReadResponse(_prefix, response, response.Header.Revision);
    }

    private Task<Etcd.CompactionResponse> SendAsync(Etcd.CompactionRequest request, CancellationToken cancellationToken) =>
        _caller.CallAsync(Rpc.Compact, (endpoint, call) => endpoint.KeyValues.CompactAsync(request, call), cancellationToken);

    private Task<Etcd.RangeResponse> RangeAsync(Etcd.RangeRequest request, CancellationToken cancellationToken) => _caller.CallAsync(
        Rpc.Range,
        (endpoint, call) => endpoint.KeyValues.RangeAsync(request, call),
        cancellationToken,
        requireLeader: !request.Serializable,
        request);
}
