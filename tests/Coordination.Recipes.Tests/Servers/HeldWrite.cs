using Coordination.Protocol.Etcd;
using Grpc.Core;

namespace Coordination.Recipes.Tests.Servers;

/// <summary>A write that the test delays.</summary>
/// <param name="text">A part of the name of a written key.</param>
/// <param name="isDeletion">Whether the key is deleted.</param>
public sealed class HeldWrite(string text, bool isDeletion = false)
{
    private readonly TaskCompletionSource<Func<Task>> _sent = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly TaskCompletionSource _answered = new(TaskCreationOptions.RunContinuationsAsynchronously);

    /// <summary>Gets a task that completes when the client has sent the write.</summary>
    public Task Sent => _sent.Task;

    /// <summary>Delivers the write, and waits until the server has processed it.</summary>
    public async Task Arrive() => await (await _sent.Task.WaitAsync(TestContext.Current.CancellationToken))();

    /// <summary>Returns the response to the client.</summary>
    public void Answer() => _answered.SetResult();

    /// <summary>Reports a broken connection to the client.</summary>
    public void Break() => _answered.SetException(new RpcException(new Status(StatusCode.Unavailable, "The connection broke.")));

    internal bool IsOf(TxnRequest write) =>
        write.Success.Select(operation => isDeletion ? operation.RequestDeleteRange?.Key : operation.RequestPut?.Key)
            .Any(key => key?.ToStringUtf8().Contains(text, StringComparison.Ordinal) ?? false);

    internal AsyncUnaryCall<T> Take<T>(Func<Task<T>> send, CancellationToken cancellationToken)
    {
        Task<T>? response = null;
        _sent.SetResult(() => response = send());
        return new AsyncUnaryCall<T>(
            WaitForAnswer(), Task.FromResult(Metadata.Empty), () => Status.DefaultSuccess, () => Metadata.Empty, () => { });

        async Task<T> WaitForAnswer()
        {
            await _answered.Task.WaitAsync(cancellationToken);
            return await response!;
        }
    }
}
