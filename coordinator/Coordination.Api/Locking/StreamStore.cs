using Coordination.Protocol.Etcd;
using Google.Protobuf;

namespace Coordination.Api.Locking;

/// <summary>What a lock stream does with the store, in the name of its user.</summary>
/// <param name="PartitionOf">Returns the partition of a key.</param>
/// <param name="RunAsync">Runs a transaction.</param>
/// <param name="RenewAsync">Renews a lease.</param>
internal sealed record StreamStore(
    Func<ByteString, uint> PartitionOf, Func<LockStep, ValueTask<TxnResponse>> RunAsync,
    Func<long, ValueTask<LeaseKeepAliveResponse>> RenewAsync);
