using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The URLs of an authority (RFC 8555, section 7.1.1).</summary>
internal sealed record AcmeDirectory(
    string NewNonce, string NewAccount, string NewOrder, string? RenewalInfo = null, AcmeMeta? Meta = null);

/// <summary>The conditions of an authority.</summary>
internal sealed record AcmeMeta(string? TermsOfService = null, bool ExternalAccountRequired = false);

/// <summary>An order (section 7.1.3).</summary>
internal sealed record AcmeOrder(
    string Status, IReadOnlyList<string> Authorizations, string Finalize, string? Certificate = null, AcmeProblem? Error = null);

/// <summary>The authorization of an account for a host (section 7.1.4).</summary>
internal sealed record AcmeAuthorization(string Status, IReadOnlyList<AcmeChallenge?>? Challenges = null);

/// <summary>A challenge (section 8). Types that we do not use may have no token.</summary>
internal sealed record AcmeChallenge(string Type, string Url, string Status, string? Token = null, AcmeProblem? Error = null);

/// <summary>An error (section 6.7).</summary>
internal sealed record AcmeProblem(string? Type = null, string? Detail = null)
{
    /// <summary>Gets the last part of the type, such as <c>badNonce</c>.</summary>
    public string Reason => Type?[(Type.LastIndexOf(':') + 1)..] ?? string.Empty;
}

/// <summary>The authority's advice for a renewal (RFC 9773).</summary>
internal sealed record AcmeRenewalInfo(AcmeWindow SuggestedWindow);

/// <summary>The time in which a certificate should be renewed.</summary>
internal sealed record AcmeWindow(DateTimeOffset Start, DateTimeOffset End);

/// <summary>The JSON format of the authority's responses.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, RespectNullableAnnotations = true, RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(AcmeDirectory))]
[JsonSerializable(typeof(AcmeOrder))]
[JsonSerializable(typeof(AcmeAuthorization))]
[JsonSerializable(typeof(AcmeRenewalInfo))]
internal sealed partial class AcmeJson : JsonSerializerContext;
