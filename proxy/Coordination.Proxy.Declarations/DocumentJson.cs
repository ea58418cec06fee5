using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The JSON types of the configuration document, for <see cref="DocumentReader"/>.</summary>
[JsonSerializable(typeof(CertificatesEntry))]
[JsonSerializable(typeof(RouteEntry))]
[JsonSerializable(typeof(ServiceEntry))]
internal sealed partial class DocumentJson : JsonSerializerContext;
