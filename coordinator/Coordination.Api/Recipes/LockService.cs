using Coordination.Api.Locking.Waiters;
using Coordination.Api.Requests;
using Coordination.Api.Requests.Translation;
using Coordination.Client;
using Coordination.Partitioning.Requests;
using Coordination.Partitioning.Stores;
using Coordination.Protocol.Etcd.Locks;
using Coordination.Recipes;

namespace Coordination.Api.Recipes;

/// <summary>etcd's Lock service: <see cref="DistributedMutex"/> for clients without the library. From any thread.</summary>
internal sealed class LockService(CoordinationClient client, LocalPartition partition, WaiterTables tables)
{
    /// <summary>Waits until the lock is the lease's. A wait that is given up leaves the line.</summary>
    public Task<LockResponse> LockAsync(LockRequest request, CancellationToken cancellationToken)
    {
        var options = new LockOptions { CountsAllKeys = true, Table = tables };
        var mutex = new DistributedMutex(client.Root, RecipeCall.CheckName(request.Name.Memory), options);
        return RecipeCall.RunAsync(
            async () =>
            {
                var lease = await RecipeCall.GetLeaseAsync(client, request.Lease, cancellationToken).ConfigureAwait(false);
                var (holder, revision) = await mutex.AcquireKeyForLeaseAsync(lease, cancellationToken).ConfigureAwait(false);
                return new LockResponse { Header = partition.Header(revision), Key = Bytes.ToByteString(holder.Key.Bytes) };
            },
            EtcdErrors.SessionExpired);
    }

    /// <summary>Deletes the lock's key. As in etcd, every caller that knows the key may do so.</summary>
    public async ValueTask<UnlockResponse> UnlockAsync(UnlockRequest request)
    {
        var deleted = await RecipeCall.RunAsync(() => client.KeyValues.DeleteAsync(request.Key.Memory), EtcdErrors.SessionExpired)
            .ConfigureAwait(false);
        return new UnlockResponse { Header = partition.Header(deleted.Revision) };
    }
}
