using Coordination.Partitioning.Requests;
using Coordination.Replication;

namespace Coordination.Api.Locking;

/// <summary>
/// Sends the client of a lock stream to another member while this one applies nothing. A session without locks stays at first,
/// because its renewals are forwarded. Thousands of instances that reconnect together need longer than most stalls. Not thread-safe.
/// </summary>
/// <param name="home">The replica of partition 0.</param>
/// <param name="wake">Makes the stream call <see cref="Check"/>.</param>
internal sealed class StreamBypass(PartitionReplica home, Action wake) : IDisposable
{
    private CancellationToken _bypassed;
    private CancellationTokenRegistration _waking;

    public Refusal Refusal => home.IsBypassedForStall ? Refusals.DiskStalled : Refusals.LeftBehind;

    /// <summary>Called before the stream begins new work.</summary>
    /// <param name="canStay">Whether the stream works without this member's replica.</param>
    /// <exception cref="Grpc.Core.RpcException">The stream must end.</exception>
    public void Check(bool canStay)
    {
        if (_bypassed != home.Bypassed)
        {
            _waking.Unregister();
            _bypassed = home.Bypassed;
            _waking = _bypassed.Register(wake);
        }

        if (_bypassed.IsCancellationRequested && !canStay)
        {
            throw EtcdErrors.Refuse(Refusal);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _waking.Unregister();
}
