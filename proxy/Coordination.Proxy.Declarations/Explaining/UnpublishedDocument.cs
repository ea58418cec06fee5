using System.Text;
using System.Text.Json;

namespace Coordination.Proxy;

/// <summary>Checks a version of the document before it is published.</summary>
internal static class UnpublishedDocument
{
    /// <summary>Returns one line for each part that the proxy would reject.</summary>
    public static string[] FindErrors(ReadOnlyMemory<byte> content)
    {
        try
        {
            var document = new StoredDocument(0, Encoding.UTF8.GetString(DocumentText.Decode(content).Span));
            return [.. ProxyDocument.Read(document).Refusals.Select(static refusal => $"{refusal.Subject}: {refusal.Reason}")];
        }
        catch (JsonException unreadable)
        {
            return [$"the whole document: {unreadable.Message}"];
        }
    }
}
