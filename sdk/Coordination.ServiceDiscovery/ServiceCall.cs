using System.Net.Http;
using Microsoft.Extensions.ServiceDiscovery;

namespace Coordination.ServiceDiscovery;

/// <summary>Chooses the instance for each attempt of one request, by its URL and its <see cref="InstanceHeaders"/>.</summary>
internal sealed class ServiceCall(
    FollowedService service, RoleName? role, ServiceEndpointQuery query, ServiceDiscoveryOptions options, HttpRequestMessage request)
{
    private readonly string? _id = FindHeader(request, InstanceHeaders.Id);
    private readonly string? _tag = FindHeader(request, InstanceHeaders.Tag);
    private readonly string? _key = FindHeader(request, InstanceHeaders.Key);
    private List<CallTarget>? _tried;
    private RequestBlame _blame;

    public FollowedService Service => service;

    /// <summary>Gets a value that indicates whether any instance could get the request, so that their errors can be compared.</summary>
    public bool IsBalanced => (_id ?? _tag ?? _key) is null && !IsForLeader;

    public bool IsForLeader => role?.Role == InstanceRole.Leader;

    /// <summary>Gets a value that indicates whether no other instance could follow the chosen one.</summary>
    public bool IsLastChoice { get; private set; }

    public bool IsSubscription => CallOutcomes.IsSubscription(
        request.Content?.Headers.ContentType?.MediaType, FindHeader(request, CallOutcomes.GrpcTimeoutHeader) is not null,
        FindHeader(request, "Accept"));

    /// <summary>Returns an instance that has not failed this request; null if there is none.</summary>
    public CallTarget? FindNext(CallTarget? failed, Random random, TimeSpan now)
    {
        if (failed is not null)
        {
            (_tried ??= []).Add(failed);
        }

        var state = service.State;
        var targets = (_id ?? _tag) is null
            ? state.Targets.GetOrAdd(query.ToString()!, static (_, one) => one.Call.Select(one.State), (Call: this, State: state))
            : Select(state);
        targets = _tried is null ? targets : targets.Without(_tried);
        IsLastChoice = targets.Count == 1 && !IsForLeader;
        return targets.Choose(_key, service.Observed.Traffic, random, now);
    }

    /// <inheritdoc cref="RequestBlame.Judge"/>
    public CallOutcome Judge(CallTarget target, CallOutcome outcome) => _blame.Judge(target.State, outcome);

    /// <summary>Returns false for a version that the split gives no requests. It is a last resort for unsent requests only.</summary>
    public bool HasShare(CallTarget target) => CallTargets.GroupOf(target.Instance, service.State.Split).Share is not { Weight: 0 };

    /// <summary>Returns the error for a request without an instance; null if its name may also be that of an ordinary host.</summary>
    public HttpRequestException? FindMismatch() => (_id ?? _tag) is null
        ? FindInvalid()
        : new HttpRequestException(
            HttpRequestError.ConnectionError,
            $"'{query.ServiceName}' has no usable instance"
                + $"{(_id is null ? "" : $" with the id '{_id}'")}{(_tag is null ? "" : $" that has the tag '{_tag}'")}. "
                + $"'coordctl services {service.Name}' lists the instances.");

    private static string? FindHeader(HttpRequestMessage request, string name) =>
        request.Headers.NonValidated.TryGetValues(name, out var values) && values.ToString().Trim() is { Length: > 0 } text ? text : null;

    private HttpRequestException? FindInvalid() =>
        service.State.Instances?.FirstOrDefault(static one => InstanceSettings.FindPathBase(one) is null) is { } invalid
            ? new HttpRequestException(
                HttpRequestError.ConnectionError,
                $"The instance '{invalid.Id}' of '{service.Name}' has an invalid {InstanceSettings.PathBase}. "
                    + "Write a path such as /shop, with letters, digits, '-', '_', '.' and '~'.")
            : null;

    private CallTargets Select(ServiceState state)
    {
        var instances = (role?.Select(state) ?? state.Instances ?? []).Where(Matches).ToList();
        if (instances.Count == 0 && role is null && (_id ?? _tag) is not null)
        {
            // An ejected instance is better than none. A drained one must be named.
            var present = state.Registered.Where(one => one.Health < InstanceHealth.Critical && (_id is not null || !one.IsDraining));
            instances = [.. present.Where(Matches)];
        }

        return new CallTargets(
            InstanceEndpoints.Select(instances, query, options.ApplyAllowedSchemes(query.IncludedSchemes))
                .Select(one => new CallTarget(one.Instance, one.Scheme, !one.IsNamedPort, service.Observed.Of(one.Instance))),
            state.Split);
    }

    private bool Matches(ServiceInstance instance) => (_id is null || instance.Id == _id) && (_tag is null || instance.Tags.Contains(_tag));
}
