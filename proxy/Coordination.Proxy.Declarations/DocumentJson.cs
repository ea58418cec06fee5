using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The JSON types of the configuration document, for <see cref="DocumentReader"/>.</summary>
[JsonSerializable(typeof(CertificatesEntry))]
[JsonSerializable(typeof(RouteEntry))]
[JsonSerializable(typeof(ServiceEntry))]
[JsonSerializable(typeof(HttpsEntry))]
[JsonSerializable(typeof(DocumentEntry))]
internal sealed partial class DocumentJson : JsonSerializerContext;
