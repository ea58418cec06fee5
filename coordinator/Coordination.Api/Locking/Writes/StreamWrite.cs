using Coordination.Api.Calls;
using Coordination.Partitioning.Access;
using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Api.Locking.Writes;

/// <summary>
/// An entry or a release on its way from a stream through the <see cref="CallBoundary"/> to the <see cref="MergedWrites"/>, and back. Its
/// tasks wait only for the audit log or a check of the user, so usually they allocate nothing.
/// </summary>
internal sealed class StreamWrite(LockStep step, LockStreamCall stream) : QueuedWrite(step)
{
    private OpenCall _call;
    private bool _hasSucceeded;

    /// <summary>The <see cref="Status"/> of a failure. It is boxed, because most writes have none.</summary>
    private object? _refusal;

    public override ICaller? Caller => _call.Caller;

    /// <summary>Gets the status of its failure; null after a success. It is valid when the stream has got the write back.</summary>
    public Status? Refusal => _hasSucceeded ? null : (Status?)_refusal ?? EtcdErrors.Unexpected;

    /// <summary>Begins the write. The stream always gets it back.</summary>
    public async Task BeginAsync()
    {
        var (store, boundary) = (stream.Store, stream.Store.Boundary);
        try
        {
            var request = boundary.NeedsMessages ? Step.Request : null;
            _call = boundary.Open(store.Txn, request, store.Origin);
            _call = _call with { Caller = await boundary.IdentifyAsync(store.Txn, store.Origin).ConfigureAwait(false) };
            boundary.Admit(ref _call, request);
            store.Add(this);
        }
        catch (Exception failure)
        {
            // The boundary turns it into a status.
            Fail(failure);
        }
    }

    protected override void OnEnded(TxnResponse? response) => _ = EndAsync(response);

    private async Task EndAsync(TxnResponse? response)
    {
        try
        {
            // Without memory, the call may not have been opened.
            if (_call.Binding is not null)
            {
                await CloseAsync(response).ConfigureAwait(false);
            }
        }
        finally
        {
            stream.OnEnded(this);
        }
    }

    private async ValueTask CloseAsync(TxnResponse? response)
    {
        var boundary = stream.Store.Boundary;
        try
        {
            if (Failure is { } failure)
            {
                _refusal = await boundary.FailAsync(_call, failure).ConfigureAwait(false);
                return;
            }

            await boundary.SucceedAsync(_call, response).ConfigureAwait(false);
            _hasSucceeded = true;
        }
        finally
        {
            boundary.Close(_call, Refusal?.StatusCode ?? StatusCode.OK);
        }
    }
}
