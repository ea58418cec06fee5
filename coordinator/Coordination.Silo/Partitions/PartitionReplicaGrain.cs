using Coordination.Silo.Contracts;
using Coordination.Silo.Hosting;
using Coordination.Silo.Placement;
using Coordination.Silo.Serving;
using Orleans;
using Orleans.Concurrency;
using Orleans.GrainDirectory;
using Orleans.Placement;
using Orleans.Runtime;

namespace Coordination.Silo.Partitions;

/// <summary>
/// Hosts a replica of this member: runs its keeper with all duties, transfers its leadership, and serves requests. The node has the log,
/// the data and the keeper's state, so duplicate activations are harmless. The grain is deactivated when its replica is deleted.
/// </summary>
[Reentrant]
[KeepAlive]
[Immovable]
[PinnedPlacement]
[GrainDirectory(GrainDirectoryName = MemberGrainDirectory.Name)]
[GrainType(StoreGrains.ReplicaType)]
internal sealed class PartitionReplicaGrain : Grain, IPartitionReplicaGrain, IStoreGrain
{
    private readonly LocalNode _node;
    private readonly StoreServer _server;
    private readonly ReplicaAddress _address;

    /// <summary>The link to the keeper while this activation runs it; otherwise null.</summary>
    private Owner? _owner;

    public PartitionReplicaGrain(LocalNode node, StoreServer server, IGrainContext context)
    {
        _node = node;
        _server = server;
        var key = context.GrainId.Key.ToString();
        if (!ReplicaAddress.TryParse(key, out _address))
        {
            throw new InvalidOperationException($"{key} is not the key of a replica.");
        }
    }

    private IPartitionHosting? OwnNode => _node.Find() is { } hosting && hosting.MemberId == _address.Member ? hosting : null;

    /// <inheritdoc/>
    public Task KeepAsync()
    {
        var owner = new Owner(this, TaskScheduler.Current);
        _owner = OwnNode?.TryAttach(_address.Partition, owner) == true ? owner : null;
        EndWithoutReplica();
        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public override Task OnDeactivateAsync(DeactivationReason reason, CancellationToken cancellationToken)
    {
        if (_owner is { } owner)
        {
            _owner = null;
            OwnNode?.Detach(_address.Partition, owner);
        }

        return Task.CompletedTask;
    }

    /// <inheritdoc/>
    public Task<LeadershipMove> TransferLeadershipAsync(ulong member, CancellationToken cancellationToken) =>
        GetNode().TransferLeadershipAsync(_address.Partition, member, cancellationToken);

    /// <inheritdoc/>
    public Task<ReplicaReport> GetReportAsync(CancellationToken cancellationToken) =>
        Task.FromResult(GetNode().GetReport(_address.Partition));

    /// <inheritdoc/>
    public Task<Guid> PingAsync(Guid session) => Task.FromResult(GetServer().Ping(_address.Member, session));

    /// <inheritdoc/>
    public Task<StoreReply> ReadAsync(StoreCall call) => GetServer().CallAsync(_address, call);

    /// <inheritdoc/>
    public Task<StoreReply> WriteAsync(StoreCall call, Guid session, long number) =>
        GetServer().WriteAsync(_address, call, session, number);

    /// <inheritdoc/>
    public Task<StoreReply> SendAsync(Guid stream, long sent, StoreCall call) =>
        GetServer().SendAsync(_address.Member, stream, sent, call);

    /// <inheritdoc/>
    public Task<StoreReply> ReceiveAsync(Guid stream, long round) => GetServer().ReceiveAsync(stream, round);

    /// <inheritdoc/>
    public Task CloseAsync(Guid stream)
    {
        GetServer().Close(stream);
        return Task.CompletedTask;
    }

    private IPartitionHosting GetNode()
    {
        EndWithoutReplica();
        return OwnNode ?? throw new PartitionNotHostedException(_address);
    }

    private StoreServer GetServer()
    {
        EndWithoutReplica();
        return _server;
    }

    /// <summary>Deactivates a grain without a replica and a keeper after the current call. Callers can name any partition.</summary>
    private void EndWithoutReplica()
    {
        if (_owner is null && OwnNode?.HasReplica(_address.Partition) != true)
        {
            DeactivateOnIdle();
        }
    }

    private sealed class Owner(PartitionReplicaGrain grain, TaskScheduler scheduler) : IReplicaOwner
    {
        public void Post(Action turn) =>
            _ = Task.Factory.StartNew(turn, CancellationToken.None, TaskCreationOptions.DenyChildAttach, scheduler);

        public void Release() => Post(() =>
        {
            if (grain._owner == this)
            {
                grain._owner = null;
                grain.EndWithoutReplica();
            }
        });
    }
}
