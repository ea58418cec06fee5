namespace Coordination.Proxy.Tests.Access;

/// <summary>A response with its body.</summary>
internal sealed record Reply(int Status, ILookup<string, string> Headers, string Body)
{
    /// <summary>Returns the values of a header, separated by " | "; empty if it is missing.</summary>
    public string this[string name] => string.Join(" | ", Headers[name]);

    public static async Task<Reply> Of(HttpResponseMessage response) => new(
        (int)response.StatusCode,
        response.Headers.NonValidated.Concat(response.Content.Headers.NonValidated)
            .SelectMany(header => header.Value, (header, value) => (header.Key, value))
            .ToLookup(header => header.Key, header => header.value, StringComparer.OrdinalIgnoreCase),
        await response.Content.ReadAsStringAsync(TestContext.Current.CancellationToken));
}
