using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.WebConsole.Api;
using Coordination.WebConsole.Components;

namespace Coordination.WebConsole.Proxies;

/// <summary>The state that a proxy publishes; see docs/reference/registry-layout.md.</summary>
public sealed class ProxyStatus
{
    /// <summary>Gets or sets the name of the proxy, which is the end of its key.</summary>
    [JsonIgnore]
    public string Name { get; set; } = string.Empty;

    public string? Document { get; set; }

    public double Seconds { get; set; }

    public bool Complete { get; set; } = true;

    public ProxyRoute[] Routes { get; set; } = [];

    public ProxyService[] Services { get; set; } = [];

    public ProxyRefusal[] Refusals { get; set; } = [];

    public AutomaticCertificate[] AutomaticCertificates { get; set; } = [];

    /// <summary>Gets or sets the revision of its key.</summary>
    [JsonIgnore]
    public long Revision { get; set; }

    /// <summary>Reads the value of a key, or returns null if a proxy did not write it.</summary>
    internal static ProxyStatus? Find(KeyValue key, string name)
    {
        try
        {
            var status = JsonSerializer.Deserialize(key.Value, ProxyJson.Default.ProxyStatus);
            if (status is null || status.Routes.Contains(null!) || status.Refusals.Contains(null!)
                || !status.Services.All(IsValid))
            {
                return null;
            }

            (status.Name, status.Revision) = (name, key.ModRevision);
            return status;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool IsValid(ProxyService? service) => service is not null
        && service.Instances.All(static instance => instance?.Reasons.Contains(null!) == false)
        && !service.Versions.Contains(null!) && !service.Shares.Contains(null!);
}

/// <summary>A declaration that a proxy rejected.</summary>
public sealed record ProxyRefusal
{
    public string Subject { get; set; } = string.Empty;

    /// <summary>Gets or sets where it was declared.</summary>
    public string Source { get; set; } = string.Empty;

    public string Reason { get; set; } = string.Empty;

    /// <summary>Gets or sets the service of a rejected route.</summary>
    public string? Service { get; set; }

    public Concern ToConcern() => Concern.Of(ProxyRules.Rejected(new ReportedRefusal(Subject, Source, Reason, Service)));
}

/// <summary>The requests of a service or a part of it, in the time that the proxy measured.</summary>
public record ProxyFigures
{
    public long Requests { get; set; }

    public long Errors { get; set; }

    /// <summary>Gets or sets the number of requests by the upper limit of their duration in milliseconds.</summary>
    public Dictionary<int, long> Durations { get; set; } = [];
}

/// <summary>The instances with a version, or those in a share.</summary>
public sealed record ProxyGroup : ProxyFigures
{
    public string? Version { get; set; }

    public string? Tag { get; set; }
}

public sealed record ProxyRoute
{
    public string Service { get; set; } = string.Empty;

    public string Path { get; set; } = string.Empty;

    public string[] Hosts { get; set; } = [];

    public string[] Methods { get; set; } = [];

    public Dictionary<string, string> Headers { get; set; } = [];
}

public sealed record ProxyService : ProxyFigures
{
    public string Name { get; set; } = string.Empty;

    public int Total { get; set; }

    public int Used { get; set; }

    /// <summary>Gets or sets why no route leads to the service; null if one does.</summary>
    public string? Unrouted { get; set; }

    public ProxyGroup[] Versions { get; set; } = [];

    public ProxyGroup[] Shares { get; set; } = [];

    public ProxyInstance[] Instances { get; set; } = [];
}

public sealed record ProxyInstance : ProxyFigures
{
    public string Id { get; set; } = string.Empty;

    public string? Address { get; set; }

    public string? Version { get; set; }

    public bool Used { get; set; }

    public string[] Reasons { get; set; } = [];
}

/// <summary>Reads the states. Everyone who may write the keys can write something else, so nulls are errors.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true)]
[JsonSerializable(typeof(ProxyStatus))]
[JsonSerializable(typeof(ProxySummary))]
internal sealed partial class ProxyJson : JsonSerializerContext;
