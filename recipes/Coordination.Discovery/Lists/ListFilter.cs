using System.Collections.Immutable;
using Microsoft.AspNetCore.Http;
using Instances = System.Collections.Immutable.ImmutableSortedDictionary<string, Coordination.Recipes.ServiceInstance>;

namespace Coordination.Discovery;

/// <summary>The instances that a URL asks for. Immutable.</summary>
internal sealed record ListFilter
{
    private const string Service = "service";
    private const string Tag = "tag";
    private const string Zone = "zone";
    private const string All = "all";
    private const string Role = "role";
    private const string Port = "port";

    /// <summary>Gets the services; empty for all.</summary>
    public ImmutableArray<string> Services { get; private init; } = [];

    /// <summary>Gets the tags that an instance must have.</summary>
    public ImmutableArray<string> Tags { get; private init; } = [];

    /// <summary>Gets the zones; empty for all.</summary>
    public ImmutableArray<string> Zones { get; private init; } = [];

    /// <summary>Gets a value that indicates whether critical and draining instances match; null for the default of the list.</summary>
    public bool? IncludesAll { get; private init; }

    /// <summary>Gets the role of the instances.</summary>
    public InstanceRole WantedRole { get; private init; }

    /// <summary>Gets the name of the port to list; null for the main one.</summary>
    public string? PortName { get; private init; }

    /// <summary>Reads the parameters of a URL. An unknown one is a mistake: without it, the list would have too many instances.</summary>
    /// <param name="query">The parameters.</param>
    /// <param name="problem">The mistake; null for a valid filter.</param>
    public static ListFilter? Read(IQueryCollection query, out string? problem)
    {
        var filter = new ListFilter();
        foreach (var (name, given) in query)
        {
            ImmutableArray<string> values = [.. given.Select(static value => value ?? string.Empty)];
            if (values.Contains(string.Empty))
            {
                problem = $"'{name}' is empty.";
                return null;
            }

            switch (name)
            {
                case Service:
                    filter = filter with { Services = [.. values.Distinct(StringComparer.Ordinal)] };
                    break;
                case Tag:
                    filter = filter with { Tags = values };
                    break;
                case Zone:
                    filter = filter with { Zones = values };
                    break;
                case All when values is [var text] && bool.TryParse(text, out var includesAll):
                    filter = filter with { IncludesAll = includesAll };
                    break;
                case Role when values is [var text] && ServiceLeader.FindRole(text) is { } role:
                    filter = filter with { WantedRole = role };
                    break;
                case Port when values is [var text] && NamedPorts.IsName(text):
                    filter = filter with { PortName = text };
                    break;
                default:
                    problem = name switch
                    {
                        All => $"'{All}' must be true or false.",
                        Role => $"'{Role}' must be leader, follower or any.",
                        Port => $"'{Port}' must be the name of one port: {NamedPorts.NameRule}.",
                        _ => $"'{name}' is not a filter; use {Service}, {Tag}, {Zone}, {Role}, {Port} or {All}.",
                    };
                    return null;
            }
        }

        problem = null;
        return filter;
    }

    /// <summary>Returns whether the known part of the registry has all instances that can match.</summary>
    public bool CanAnswerFrom(RegistryContent content) =>
        content.IsComplete || (Services.Length > 0 && Services.All(content.Services.ContainsKey));

    /// <summary>Returns the matching instances, sorted by service and id.</summary>
    /// <param name="content">The registry.</param>
    /// <param name="includesAll">Whether critical and draining instances match, if the URL does not say it.</param>
    public IReadOnlyList<ListedInstance> Select(RegistryContent content, bool includesAll)
    {
        includesAll = IncludesAll ?? includesAll;
        var services = Services.IsEmpty
            ? content.Services.Values
            : Services.Order(StringComparer.Ordinal).Select(service => content.Services.GetValueOrDefault(service)).OfType<Instances>();
        List<ListedInstance> selected = [];
        foreach (var instances in services)
        {
            var (hasElection, leader) = (ServiceLeader.HasElection(instances.Values), ServiceLeader.Find(instances.Values));
            InstanceRole RoleOf(ServiceInstance instance) =>
                !hasElection ? InstanceRole.Any : instance.Id == leader?.Id ? InstanceRole.Leader : InstanceRole.Follower;

            // Prometheus would try to scrape the nodes of Consul's API.
            var matching = instances.Values.Where(instance => Matches(instance) && (!Services.IsEmpty || ConsulNode.Find(instance) is null))
                .Where(instance => WantedRole == InstanceRole.Any || RoleOf(instance) == WantedRole)
                .Select(instance => PortName is null ? instance : NamedPorts.FindAt(instance, PortName)).OfType<ServiceInstance>()
                .Select(instance => ListedInstance.Of(instance) with { Role = RoleOf(instance) }).ToList();
            selected.AddRange(includesAll ? matching : FindUsable(matching));
        }

        return selected;
    }

    /// <summary>
    /// Returns the instances of a service that accept requests. Those that should get none are used only if there are no others, as in DNS.
    /// </summary>
    private static List<ListedInstance> FindUsable(List<ListedInstance> instances)
    {
        instances = instances.FindAll(static listed => listed.Instance.Health < InstanceHealth.Critical);
        Prefer(static instance => !instance.IsSplitOut);
        Prefer(static instance => instance is { IsDraining: false, EffectiveWeight: > 0 });
        return instances;

        void Prefer(Func<ServiceInstance, bool> isPreferred) =>
            instances = instances.FindAll(listed => isPreferred(listed.Instance)) is { Count: > 0 } preferred ? preferred : instances;
    }

    private bool Matches(ServiceInstance instance) =>
        Tags.All(tag => instance.Tags.Contains(tag, StringComparer.Ordinal))
            && (Zones.IsEmpty || (instance.Zone is { } zone && Zones.Contains(zone)));
}
