using Coordination.Protocol.V1;
using Coordination.Recipes;
using Proto = Coordination.Protocol.V1;

namespace Coordination.Api.Recipes;

/// <summary>Instances of services as the protocol has them, and as the recipe does.</summary>
internal static class InstanceTranslation
{
    private const string Passing = "passing";
    private const string Warning = "warning";
    private const string Critical = "critical";

    /// <summary>A limit well below the four megabytes that gRPC clients accept by default.</summary>
    private const int MessageBytesMax = 1 << 20;

    /// <summary>The instance that a request is to register.</summary>
    /// <exception cref="Grpc.Core.RpcException">A field makes no sense.</exception>
    public static ServiceInstance Read(RegisterRequest request) => new()
    {
        Service = RequestField.Name(request.Name, "name"),
        Id = RequestField.Name(request.Id, "id"),
        Address = request.Address.Length > 0 ? request.Address : throw RequestField.Refuse("address", "is missing"),
        Port = RequestField.Number(request.Port, "port", ushort.MaxValue),
        Tags = [.. request.Tags],
        Metadata = new Dictionary<string, string>(request.Metadata),
        Zone = NullIfEmpty(request.Zone),
        Weight = request.HasWeight ? RequestField.Number(request.Weight, "weight", int.MaxValue) : 100,
        Version = NullIfEmpty(request.Version),
        Health = FindStatus(request.Status) ?? InstanceHealth.Passing,
        Note = NullIfEmpty(request.Note),
        Ports = ReadPorts(request),
        Election = NullIfEmpty(request.Election),
        LeaderToken = request.LeaderToken switch
        {
            0 => null,
            > 0 => new FencingToken(request.LeaderToken),
            _ => throw RequestField.Refuse("leader_token", "is negative"),
        },
    };

    /// <summary>Returns the health status that a word names, or null for an empty word.</summary>
    /// <exception cref="Grpc.Core.RpcException">The word is unknown.</exception>
    public static InstanceHealth? FindStatus(string word) => word switch
    {
        "" => null,
        Passing => InstanceHealth.Passing,
        Warning => InstanceHealth.Warning,
        Critical => InstanceHealth.Critical,
        _ => throw RequestField.Refuse("status", $"'{word}' is none of {Passing}, {Warning}, {Critical}"),
    };

    /// <summary>Which instances a request asks for.</summary>
    /// <exception cref="Grpc.Core.RpcException">It asks for what does not go together.</exception>
    public static InstanceFilter ReadFilter(QueryRequest request)
    {
        if (request is { Passing: true, All: true })
        {
            throw RequestField.Refuse("all", "does not go with passing");
        }

        return (request.All ? InstanceFilter.All : InstanceFilter.Usable) with
        {
            WorstHealth = request switch
            {
                { Passing: true } => InstanceHealth.Passing,
                { All: true } => InstanceHealth.Critical,
                _ => InstanceHealth.Warning,
            },
            Tags = [.. request.Tag.Distinct(StringComparer.Ordinal)],
            Metadata = new Dictionary<string, string>(request.Metadata),
            Zone = NullIfEmpty(request.Zone),
            Version = NullIfEmpty(request.Version),
            IncludesUnreadable = request.All,
        };
    }

    public static Instance ToMessage(ServiceInstance instance) => new()
    {
        Id = instance.Id,
        Address = instance.Address,

        // Registrations that were written by hand can contain invalid numbers.
        Port = (uint)Math.Max(0, instance.Port),
        Tags = { instance.Tags },
        Metadata = { instance.Metadata.ToDictionary() },
        Zone = instance.Zone ?? string.Empty,
        Weight = (uint)Math.Max(0, instance.Weight),
        Version = instance.Version ?? string.Empty,
        Status = instance.Health switch
        {
            InstanceHealth.Passing => Passing,
            InstanceHealth.Warning => Warning,
            _ => Critical,
        },
        Note = instance.Note ?? string.Empty,
        Draining = instance.IsDraining,
        LeaseId = instance.Lease.Value,
        Revision = instance.Revision,
        Ports = { instance.Ports.ToDictionary(static port => port.Key, static port => (uint)port.Value) },
        Election = instance.Election ?? string.Empty,
        LeaderToken = instance.LeaderToken?.Value ?? 0,
    };

    public static Instance ToWeightedMessage(ServiceInstance instance) =>
        instance.SplitWeight is { } weight ? new(ToMessage(instance)) { SplitWeight = (uint)weight } : ToMessage(instance);

    /// <summary>The changes of one revision; several messages when there are so many that clients would not take them in one.</summary>
    public static IEnumerable<InstanceChanges> ToMessages(ServiceChanges changes, bool isSnapshot)
    {
        var message = new InstanceChanges { Revision = changes.Revision, Snapshot = isSnapshot };
        var bytes = 0;
        foreach (var change in changes.Changes.Select(ToMessage))
        {
            bytes += change.CalculateSize();
            if (bytes > MessageBytesMax && message.Changes.Count > 0)
            {
                message.More = true;
                yield return message;
                message = new InstanceChanges { Revision = changes.Revision, Snapshot = isSnapshot };
                bytes = change.CalculateSize();
            }

            message.Changes.Add(change);
        }

        message.Unreadable.AddRange(changes.Unreadable.Select(ToMessage));
        yield return message;
    }

    public static Proto.UnreadableInstance ToMessage(Coordination.Recipes.UnreadableInstance instance) => new()
    {
        Name = instance.Service,
        Id = instance.Id,
        Key = instance.Key.ToString(),
        Reason = instance.Reason,
        Revision = instance.Revision,
    };

    private static InstanceChange ToMessage(ServiceChange change) => new()
    {
        Kind = change.Kind switch
        {
            ServiceChangeKind.Added => "added",
            ServiceChangeKind.Changed => "changed",
            _ => "removed",
        },
        Name = change.Instance.Service,
        Instance = ToMessage(change.Instance),
    };

    private static Dictionary<string, int> ReadPorts(RegisterRequest request)
    {
        var ports = request.Ports.ToDictionary(static port => port.Key, static port => (int)Math.Min(port.Value, int.MaxValue));
        return NamedPorts.FindError(ports) is { } error ? throw RequestField.Refuse("ports", $"are invalid. {error.TrimEnd('.')}") : ports;
    }

    private static string? NullIfEmpty(string text) => text.Length == 0 ? null : text;
}
