using Coordination.Api.Requests.Space;
using Coordination.Partitioning.Access;
using Coordination.Partitioning.Members;
using Coordination.Partitioning.Requests;
using Coordination.Replication;
using Coordination.Replication.Metadata;
using Coordination.StateMachine.Access;
using Coordination.StateMachine.Metadata;

namespace Coordination.Api.Access;

/// <summary>
/// Reads and changes users and roles in the cluster's metadata. Each change also writes the status, on condition that it is unchanged, so
/// changes come one after another, and each is checked against all earlier ones. Thread-safe.
/// </summary>
internal sealed class UserDirectory(ClusterMetadata metadata, ClusterMembers members, SpaceGuard space, PartitionReplica home)
{
    /// <summary>The row of the metadata that only clusters with a built-in CA have.</summary>
    public const string AuthorityRow = "trust/authority";

    /// <summary>A new password can make a row this much longer, because its counter has a variable length.</summary>
    private const int FreeGrowthBytes = 2;

    /// <summary>The most that a budget or an eviction adds to a role.</summary>
    private const int RecordBytesMax = 128;

    private static readonly Grpc.Core.Status UsersAreRequired = new(
        Grpc.Core.StatusCode.FailedPrecondition,
        "coordination: users cannot be disabled in a cluster with a built-in CA, because every client could then create a join token");

    /// <summary>Reads the users and roles for an administrator.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller is no administrator, or the cluster has no leader.</exception>
    public async Task<MetadataSnapshot> ReadAsync(Caller caller)
    {
        var read = await ReadAsync().ConfigureAwait(false);
        caller.CheckRoot();
        return read;
    }

    /// <summary>Reads the users and roles with every change that was acknowledged before the call.</summary>
    /// <exception cref="Grpc.Core.RpcException">The cluster has no leader.</exception>
    public async Task<MetadataSnapshot> ReadAsync()
    {
        if (home.IsBypassed)
        {
            // The read would wait for entries that this member does not store.
            throw EtcdErrors.Refuse(Refusals.OfLagging(home));
        }

        var read = await metadata.ReadAsync().ConfigureAwait(false);
        return read.IsConfirmed ? read.Snapshot : throw EtcdErrors.Refuse(Refusals.Of(read.End));
    }

    /// <summary>Changes users and roles.</summary>
    /// <param name="caller">The administrator.</param>
    /// <param name="change">
    /// Returns the writes for the current users and roles; none if nothing has to change. Throws if the request is invalid. It can be
    /// called several times.
    /// </param>
    /// <exception cref="Grpc.Core.RpcException">The caller is no administrator, or the change was not written.</exception>
    public Task ChangeAsync(Caller caller, Func<MetadataSnapshot, IReadOnlyList<MetadataWrite>> change) => ChangeAsync(
        caller, change, static status => status with { Revision = status.Revision + 1 });

    /// <summary>Like <see cref="ChangeAsync(Caller, Func{MetadataSnapshot, IReadOnlyList{MetadataWrite}})"/>, also when full.</summary>
    public Task RestrictAsync(Caller caller, Func<MetadataSnapshot, IReadOnlyList<MetadataWrite>> change) => ChangeAsync(
        caller, change, static status => status with { Revision = status.Revision + 1 }, RecordBytesMax);

    /// <summary>Changes users and roles for a request that a join token has authorized.</summary>
    public Task ChangeWithoutUserAsync(Func<MetadataSnapshot, IReadOnlyList<MetadataWrite>> change) => ChangeAsync(
        caller: null, change, static status => status with { Revision = status.Revision + 1 });

    /// <summary>Enables access control, if it is disabled.</summary>
    /// <exception cref="Grpc.Core.RpcException">
    /// The caller is no administrator, no user root with the role root exists, or a member runs a release without access control.
    /// </exception>
    public Task EnableAsync(Caller caller) => ChangeAsync(
        caller,
        static current => AccessRows.FindUser(current, StoredRole.Root) switch
        {
            null => throw EtcdErrors.Refuse(EtcdErrors.RootUserNotExist),
            { IsRoot: false } => throw EtcdErrors.Refuse(EtcdErrors.RootRoleNotExist),
            _ => [],
        },
        static status => status with { IsEnabled = true });

    /// <summary>Disables access control, if it is enabled.</summary>
    /// <exception cref="Grpc.Core.RpcException">The caller is no administrator, or the cluster has a built-in CA.</exception>
    public Task DisableAsync(Caller caller) => ChangeAsync(
        caller, static current => current.Rows.ContainsKey(AuthorityRow) ? throw EtcdErrors.Refuse(UsersAreRequired) : [],
        static status => status.IsEnabled ? status with { IsEnabled = false, Revision = status.Revision + 1 } : status);

    private async Task ChangeAsync(
        Caller? caller, Func<MetadataSnapshot, IReadOnlyList<MetadataWrite>> change, Func<AccessStatus, AccessStatus> next,
        int freeBytes = FreeGrowthBytes)
    {
        while (true)
        {
            var current = await ReadAsync().ConfigureAwait(false);
            caller?.CheckRoot();

            // With a built-in CA all members support users, including those that are still joining.
            if (!current.Rows.ContainsKey(AuthorityRow))
            {
                await members.WaitForStartsAsync().ConfigureAwait(false);
                members.RequireAccessControl();
            }

            var writes = change(current);
            var status = AccessRows.GetStatus(current);
            var changed = next(status);
            if (writes.Count == 0 && changed.IsEnabled == status.IsEnabled)
            {
                return;
            }

            // A full cluster can still withdraw permissions and replace passwords.
            if (SpaceCost.Of(writes, current) is var bytes && bytes > freeBytes)
            {
                await space.UseAsync(bytes).ConfigureAwait(false);
            }

            changed = changed with { Changes = status.Changes + 1 };
            if (await metadata.WriteAsync([AccessRows.Write(current, changed), .. writes]).ConfigureAwait(false))
            {
                return;
            }
        }
    }
}
