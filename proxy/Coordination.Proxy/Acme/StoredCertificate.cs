using System.Text.Json;
using System.Text.Json.Serialization;
using Coordination.Formats;

namespace Coordination.Proxy;

/// <summary>The record of a host in the store; see docs/reference/registry-layout.md. Later releases must be able to read it.</summary>
/// <param name="Certificate">The current certificate; null before the first one.</param>
/// <param name="Order">The order in progress, so that another proxy can continue it; null for none.</param>
/// <param name="Failure">The last attempt, if it failed.</param>
/// <param name="Challenge">The type of challenge to try first; null for the default.</param>
internal sealed record StoredCertificate(
    IssuedCertificate? Certificate = null, PendingOrder? Order = null, OrderFailure? Failure = null, string? Challenge = null)
{
    public static StoredCertificate Empty { get; } = new();

    /// <summary>Reads a value. One with another format counts as empty, so the next order replaces it.</summary>
    public static StoredCertificate Read(ReadOnlySpan<byte> value) =>
        StoredJson.Find(value, CertificateJson.Default.StoredCertificate) ?? Empty;
}

/// <summary>A certificate with its schedule.</summary>
/// <param name="Authority">The directory of its authority.</param>
/// <param name="Chain">The certificate and its intermediate certificates in PEM.</param>
/// <param name="Key">The encrypted private key.</param>
/// <param name="Issued">When it was received. The lifetime starts here, because authorities backdate certificates.</param>
/// <param name="Expires">When it expires.</param>
/// <param name="RenewAt">When it is renewed.</param>
/// <param name="CheckAt">When the renewal information is read again.</param>
internal sealed record IssuedCertificate(
    string Authority, string Chain, string Key, DateTimeOffset Issued, DateTimeOffset Expires, DateTimeOffset RenewAt,
    DateTimeOffset CheckAt)
{
    [JsonIgnore]
    public TimeSpan Lifetime => Expires - Issued;
}

/// <summary>An order in progress.</summary>
/// <param name="Authority">The directory of its authority.</param>
/// <param name="Url">The URL of the order.</param>
/// <param name="Key">The encrypted private key of the future certificate.</param>
/// <param name="Answer">The answer to the challenge. It is encrypted, so that a client of the store cannot plant its own.</param>
internal sealed record PendingOrder(string Authority, string Url, string Key, string? Answer = null);

/// <summary>A failed attempt.</summary>
/// <param name="Count">The number of failures in a row.</param>
/// <param name="Reason">See <see cref="AcmeException.Reason"/>.</param>
/// <param name="Message">The error, for operators.</param>
/// <param name="RetryAt">The end of the pause.</param>
/// <param name="Settings">A hash of the settings of the attempt. Other settings end the pause.</param>
internal sealed record OrderFailure(int Count, string Reason, string Message, DateTimeOffset RetryAt, string Settings);

/// <summary>The JSON format of the records and of the local file.</summary>
[JsonSourceGenerationOptions(
    JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(StoredCertificate))]
[JsonSerializable(typeof(Dictionary<string, IssuedCertificate>))]
internal sealed partial class CertificateJson : JsonSerializerContext;
