using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The state of a proxy in the store; see docs/reference/registry-layout.md.</summary>
/// <param name="Document">The key prefix of the configuration document in force; null for none.</param>
/// <param name="Version">Its version; 0 for none.</param>
/// <param name="Seconds">The duration of the measurement; 0 before the first one.</param>
/// <param name="Complete">Whether all routes, services and instances are listed.</param>
/// <param name="Routes">The routes, in the order in which they are matched.</param>
/// <param name="Services">The services.</param>
/// <param name="Refusals">The rejected declarations.</param>
internal sealed record StatusDocument(
    string? Document, long Version, double Seconds, bool Complete, IReadOnlyList<StatusRoute> Routes,
    IReadOnlyList<StatusService> Services, IReadOnlyList<StatusRefusal> Refusals)
{
    /// <summary>Gets the hosts with automatic certificates, the most urgent first; null for none.</summary>
    public IReadOnlyList<AutomaticCertificate>? AutomaticCertificates { get; init; }
}

/// <summary>The short form of the state, which changes about once in a minute.</summary>
/// <param name="Requests">The number of requests in each minute of the last hour, the oldest first.</param>
/// <param name="Errors">The number of those with status 500 and above.</param>
/// <param name="Refused">The number of rejected declarations.</param>
/// <param name="Refusals">The first of them.</param>
/// <param name="Certificate">The certificate that expires first; null without TLS.</param>
internal sealed record StatusSummary(
    IReadOnlyList<long> Requests, IReadOnlyList<long> Errors, int Refused, IReadOnlyList<StatusRefusal> Refusals,
    StatusCertificate? Certificate)
{
    /// <summary>Gets the most urgent hosts with automatic certificates; null for none.</summary>
    public IReadOnlyList<AutomaticCertificate>? AutomaticCertificates { get; init; }
}

/// <summary>A <see cref="Refusal"/>.</summary>
internal sealed record StatusRefusal(string Subject, string Source, string Reason, string? Service);

/// <summary>A certificate of the proxy's own ports.</summary>
internal sealed record StatusCertificate(string File, DateTimeOffset Until);

/// <summary>A route.</summary>
internal sealed record StatusRoute(
    string Service, string Path, IReadOnlyList<string> Hosts, IReadOnlyList<string> Methods, IReadOnlyDictionary<string, string> Headers);

/// <summary>A service with its requests in the measured time.</summary>
/// <param name="Name">Its name in the proxy.</param>
/// <param name="Total">The number of its instances.</param>
/// <param name="Used">The number of instances that get requests.</param>
/// <param name="Requests">The number of completed requests.</param>
/// <param name="Errors">The number of those with status 500 and above.</param>
/// <param name="Durations">The number of requests by the upper limit of their duration in milliseconds.</param>
/// <param name="Instances">The instances. Those without requests come first.</param>
/// <param name="Unrouted">Why no route or port leads to the service; null if one does.</param>
/// <param name="Versions">The requests by the version of the instances; null for a single version.</param>
/// <param name="Shares">The requests by the share of the split; null without a split.</param>
internal sealed record StatusService(
    string Name, int Total, int Used, long Requests, long Errors, IReadOnlyDictionary<string, long> Durations,
    IReadOnlyList<StatusInstance> Instances, string? Unrouted, IReadOnlyList<StatusGroup>? Versions, IReadOnlyList<StatusGroup>? Shares);

/// <summary>The requests of the instances with a version, or of those in a share.</summary>
internal sealed record StatusGroup(string? Version, string? Tag, long Requests, long Errors, IReadOnlyDictionary<string, long> Durations);

/// <summary>An instance.</summary>
/// <param name="Id">Its id.</param>
/// <param name="Address">The URL for requests; null if its address is invalid.</param>
/// <param name="Version">Its version.</param>
/// <param name="Used">Whether it gets requests.</param>
/// <param name="Reasons">Its health problems, and why it gets no requests.</param>
/// <param name="Requests">The number of completed requests.</param>
/// <param name="Errors">The number of those with status 500 and above.</param>
internal sealed record StatusInstance(
    string Id, string? Address, string? Version, bool Used, IReadOnlyList<string> Reasons, long Requests, long Errors);

/// <summary>The JSON format of the state.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(StatusDocument))]
[JsonSerializable(typeof(StatusSummary))]
internal sealed partial class StatusJson : JsonSerializerContext;
