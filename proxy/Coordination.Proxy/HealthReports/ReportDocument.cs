using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>The value of a report in the store; see docs/reference/registry-layout.md. Proxies only read the key.</summary>
/// <param name="Status">Always <c>critical</c>; healthy instances are not reported.</param>
/// <param name="Reason">What failed.</param>
internal sealed record ReportDocument(string Status, string Reason)
{
    public static Value Write(FailureReport report) =>
        JsonSerializer.SerializeToUtf8Bytes(new ReportDocument("critical", report.Reason), ReportJson.Default.ReportDocument);

    /// <summary>Returns service, instance and proxy of a key; null for a key of another form.</summary>
    public static (string Service, string Id, string Proxy)? FindKey(string prefix, Key key) =>
        Encoding.UTF8.GetString(key.Bytes.Span) is var text && text.StartsWith(prefix, StringComparison.Ordinal)
        && text[prefix.Length..].Split('/') is [{ Length: > 0 } service, { Length: > 0 } id, { Length: > 0 } proxy]
            ? (service, id, proxy)
            : null;
}

/// <summary>The JSON format of reports.</summary>
[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(ReportDocument))]
internal sealed partial class ReportJson : JsonSerializerContext;
