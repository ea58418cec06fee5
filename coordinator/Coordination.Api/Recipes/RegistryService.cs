using Coordination.Client;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Google.Protobuf.WellKnownTypes;
using Grpc.Core;

namespace Coordination.Api.Recipes;

/// <summary>
/// The service <c>coordination.v1.Services</c>: <see cref="ServiceRegistry"/> for clients without the library. Keeps nothing between two
/// calls: what a heartbeat renews is the lease that the instance's key hangs on. From any thread.
/// </summary>
internal sealed class RegistryService(CoordinationClient client, ILogger<ServiceRegistry> logger)
{
    private static readonly TimeSpan TtlDefault = TimeSpan.FromSeconds(15);
    private static readonly TimeSpan TtlMin = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan TtlMax = TimeSpan.FromDays(30);

    private readonly ServiceRegistry _registry = new(client.Root, ServiceRegistry.PrefixDefault, logger);

    public async ValueTask<RegisterResponse> RegisterAsync(RegisterRequest request)
    {
        var instance = InstanceTranslation.Read(request);
        var ttl = RequestField.FindTime(request.Ttl, "ttl", TtlMin, TtlMax);
        if (ttl is not null && request.LeaseId != 0)
        {
            throw RequestField.Refuse("ttl", "the lease of lease_id has one of its own");
        }

        if (request.Permanent && (ttl is not null || request.LeaseId != 0))
        {
            throw RequestField.Refuse("permanent", "does not go with ttl or lease_id");
        }

        return await RecipeErrors.RunAsync(async () =>
        {
            if (request.Permanent)
            {
                return new RegisterResponse
                {
                    Id = instance.Id,
                    Revision = await _registry.RegisterForLeaseAsync(instance, LeaseId.None).ConfigureAwait(false),
                };
            }

            var lease = await GetLeaseAsync(request.LeaseId, ttl ?? TtlDefault).ConfigureAwait(false);
            var revision = await _registry.RegisterForLeaseAsync(instance, lease.Id).ConfigureAwait(false);
            return new RegisterResponse
            {
                Id = instance.Id,
                LeaseId = lease.Id.Value,
                Ttl = Duration.FromTimeSpan(lease.TimeToLive),
                Revision = revision,
            };
        }).ConfigureAwait(false);
    }

    public async ValueTask<HeartbeatResponse> HeartbeatAsync(HeartbeatRequest request)
    {
        var (name, id) = Check(request.Name, request.Id);
        var status = InstanceTranslation.FindStatus(request.Status);
        if (status is null && request.Note.Length > 0)
        {
            throw RequestField.Refuse("note", "goes with a status");
        }

        return await RecipeErrors.RunAsync(async () =>
        {
            var found = await _registry.FindInstanceAsync(name, id).ConfigureAwait(false);
            var instance = CheckLease(found, request.LeaseId);
            var response = new HeartbeatResponse();
            if (instance.Lease != LeaseId.None)
            {
                response.Ttl = Duration.FromTimeSpan(await RenewAsync(instance.Lease).ConfigureAwait(false));
            }

            if (status is { } reported)
            {
                var note = request.Note.Length == 0 ? null : request.Note;
                instance = CheckLease(
                    await _registry.UpdateAsync(
                        name, id, current => CheckLease(current, request.LeaseId) with { Health = reported, Note = note })
                        .ConfigureAwait(false),
                    request.LeaseId);
            }

            response.Instance = InstanceTranslation.ToMessage(instance);
            return response;
        }).ConfigureAwait(false);
    }

    public async ValueTask<DrainResponse> DrainAsync(DrainRequest request)
    {
        var (name, id) = Check(request.Name, request.Id);
        var drained = await RecipeErrors.RunAsync(
            () => _registry.UpdateAsync(name, id, static instance => instance with { IsDraining = true })).ConfigureAwait(false);
        drained = drained ?? throw await ExplainAsync(name, id).ConfigureAwait(false);
        return new DrainResponse { Instance = InstanceTranslation.ToMessage(drained) };
    }

    public async ValueTask<UpdateInstanceResponse> UpdateAsync(UpdateInstanceRequest request)
    {
        var (name, id) = Check(request.Name, request.Id);
        if (!request.HasWeight && !request.HasDraining)
        {
            throw RequestField.Refuse("weight", "is missing; send weight, draining or both");
        }

        int? weight = request.HasWeight ? RequestField.Number(request.Weight, "weight", int.MaxValue) : null;
        var changed = await RecipeErrors.RunAsync(() => _registry.UpdateAsync(name, id, instance => instance with
        {
            Weight = weight ?? instance.Weight,
            IsDraining = request.HasDraining ? request.Draining : instance.IsDraining,
        })).ConfigureAwait(false);

        // The value also has the drain, for readers of earlier releases. A stopped instance can be undrained before its next start.
        var isMarkChanged = request.HasDraining && (changed is not null || !request.Draining) && await RecipeErrors.RunAsync(
            () => _registry.MarkDrainedAsync(name, id, request.Draining, CancellationToken.None)).ConfigureAwait(false);
        if (changed is null && isMarkChanged)
        {
            return new UpdateInstanceResponse();
        }

        changed = changed ?? throw await ExplainAsync(name, id).ConfigureAwait(false);
        return new UpdateInstanceResponse { Instance = InstanceTranslation.ToMessage(changed) };
    }

    public async ValueTask<DeregisterResponse> DeregisterAsync(DeregisterRequest request)
    {
        var (name, id) = Check(request.Name, request.Id);
        var wasThere = await RecipeErrors.RunAsync(() => _registry.DeregisterAsync(name, id)).ConfigureAwait(false);
        return new DeregisterResponse { Deregistered = wasThere };
    }

    public async ValueTask<GetInstanceResponse> GetInstanceAsync(GetInstanceRequest request)
    {
        var (name, id) = Check(request.Name, request.Id);
        var found = await RecipeErrors.RunAsync(() => _registry.FindInstanceAsync(name, id)).ConfigureAwait(false);
        found = found ?? throw await ExplainAsync(name, id).ConfigureAwait(false);
        return new GetInstanceResponse { Instance = InstanceTranslation.ToMessage(found) };
    }

    public async ValueTask<QueryResponse> QueryAsync(QueryRequest request)
    {
        var name = RequestField.Name(request.Name, "name");
        var filter = InstanceTranslation.ReadFilter(request);
        var (instances, unreadable) = await RecipeErrors.RunAsync(() => _registry.ReadAllAsync(name, CancellationToken.None))
            .ConfigureAwait(false);
        if (request.Split)
        {
            instances = await RecipeErrors.RunAsync(() => SplitReader.WeighAsync(client.Root, name, instances)).ConfigureAwait(false);
        }

        var matching = instances.FindAll(instance => filter.Matches(instance) && InstanceListing.Contains(instance, request.Search));
        matching = request.ProblemsFirst ? InstanceListing.SortProblemsFirst(matching, request.First) : matching;
        unreadable = [.. unreadable.Where(instance => InstanceListing.Contains(instance.Id, request.Search))];
        var offset = (int)Math.Min(request.Offset, matching.Count);
        var length = request.Limit == 0 ? matching.Count - offset : (int)Math.Min(request.Limit, matching.Count - offset);
        return new QueryResponse
        {
            Instances = { matching.GetRange(offset, length).Select(InstanceTranslation.ToWeightedMessage) },
            Count = (uint)matching.Count,
            Unhealthy = (uint)matching.Count(static instance => !InstanceFilter.Usable.Matches(instance)),
            Unreadable = { filter.IncludesUnreadable ? unreadable.Select(InstanceTranslation.ToMessage) : [] },
        };
    }

    public async ValueTask<ListNamesResponse> ListNamesAsync(ListNamesRequest request)
    {
        if (request.Health || request.Unavailable || request.MaxHealthy > 0 || request.Search.Length > 0)
        {
            return await RecipeErrors.RunAsync(() => CountByHealthAsync(request)).ConfigureAwait(false);
        }

        var found = await RecipeErrors.RunAsync(() => _registry.GetServicesAsync()).ConfigureAwait(false);
        return new ListNamesResponse
        {
            Services = { found.Select(static service => new ServiceName { Name = service.Key, Instances = (uint)service.Value }) },
        };
    }

    /// <summary>Streams the current instances and every change, until the caller cancels.</summary>
    public Task WatchAsync(QueryRequest request, IServerStreamWriter<InstanceChanges> responses, CancellationToken cancellationToken)
    {
        var name = request.Name.Length == 0 ? null : RequestField.Name(request.Name, "name");
        if (request.Limit > 0 || request.Offset > 0)
        {
            throw RequestField.Refuse(request.Limit > 0 ? "limit" : "offset", "does not go with a watch");
        }

        if (request.Search.Length > 0 || request.ProblemsFirst || request.Split)
        {
            throw RequestField.Refuse(
                request.Split ? "split" : request.ProblemsFirst ? "problems_first" : "search", "does not go with a watch");
        }

        var filter = InstanceTranslation.ReadFilter(request);
        return RecipeErrors.RunAsync(async () =>
        {
            var isFirst = true;
            await foreach (var changes in _registry.WatchChangesAsync(name, filter, cancellationToken).ConfigureAwait(false))
            {
                foreach (var message in InstanceTranslation.ToMessages(changes, isFirst))
                {
                    await responses.WriteAsync(message, cancellationToken).ConfigureAwait(false);
                }

                isFirst = false;
            }

            return true;
        });
    }

    private async Task<ListNamesResponse> CountByHealthAsync(ListNamesRequest request)
    {
        var (instances, unreadable) = await _registry.ReadAllAsync(null, CancellationToken.None).ConfigureAwait(false);
        var search = request.Search;
        var found = instances.Where(one => search.Length > 0 && InstanceListing.Contains(one, search)).Select(static one => one.Service)
            .Concat(from one in unreadable where search.Length > 0 && InstanceListing.Contains(one.Id, search) select one.Service)
            .CountBy(static service => service, StringComparer.Ordinal).ToDictionary(StringComparer.Ordinal);
        var all = ServiceSummaries
            .Of(instances.Select(static one => (one.Service, (ServiceInstance?)one))
                .Concat(unreadable.Select(static one => (one.Service, (ServiceInstance?)null))))
            .Where(service => found.ContainsKey(service.Name) || InstanceListing.Contains(service.Name, search))
            .Where(service => !request.Unavailable || service.Unhealthy == service.Instances).ToList();
        var listed = request.MaxHealthy == 0 ? all :
        [
            .. all.Where(static service => service.Problem is not null),
            .. all.Where(static service => service.Problem is null)
                .OrderBy(static service => (service.Unhealthy == 0, !service.HasElection))
                .Take((int)Math.Min(request.MaxHealthy, int.MaxValue)),
        ];
        var services = listed.Select(service => new ServiceName
        {
            Name = service.Name,
            Instances = (uint)service.Instances,
            Unhealthy = (uint)service.Unhealthy,
            Found = (uint)found.GetValueOrDefault(service.Name),
            HasElection = service.HasElection,
            Leader = service.Leader,
        });
        return new ListNamesResponse { Services = { services }, Omitted = (uint)(all.Count - listed.Count) };
    }

    private static (string Name, string Id) Check(string name, string id) =>
        (RequestField.Name(name, "name"), RequestField.Name(id, "id"));

    /// <summary>Returns an instance that exists and, if the caller names a lease, is attached to that lease.</summary>
    private static ServiceInstance CheckLease(ServiceInstance? instance, long lease) => instance switch
    {
        null => throw new RpcException(RecipeErrors.NotRegistered),
        _ when lease != 0 && instance.Lease.Value != lease => throw new RpcException(RecipeErrors.OtherLease),
        _ => instance,
    };

    /// <summary>Returns the reason why an instance was not found: it is not registered, or its value is invalid.</summary>
    private async Task<RpcException> ExplainAsync(string name, string id)
    {
        var unreadable = await RecipeErrors.RunAsync(() => _registry.FindUnreadableAsync(name, id, CancellationToken.None))
            .ConfigureAwait(false);
        return new RpcException(unreadable is null
            ? RecipeErrors.NotRegistered
            : new Status(StatusCode.NotFound, $"the value of {unreadable.Key} cannot be read: {unreadable.Reason}"));
    }

    /// <summary>Returns a lease with its full time to live: the caller's after a renewal, or a new one.</summary>
    private async Task<LeaseGrant> GetLeaseAsync(long named, TimeSpan ttl) => named != 0
        ? new LeaseGrant(new LeaseId(named), await client.Leases.RenewAsync(new LeaseId(named)).ConfigureAwait(false))
        : await client.Leases.GrantReservedAsync(ttl).ConfigureAwait(false);

    private async Task<TimeSpan> RenewAsync(LeaseId lease)
    {
        try
        {
            return await client.Leases.RenewAsync(lease).ConfigureAwait(false);
        }
        catch (LeaseNotFoundException)
        {
            // The instance went with it.
            throw new RpcException(RecipeErrors.NotRegistered);
        }
    }
}
