using System.Text.Json.Serialization;

namespace Coordination.Proxy;

/// <summary>A rejected declaration, or a rejected part of one. All others apply.</summary>
/// <param name="Subject">What was declared, such as <c>route shop</c> or <c>instance orders/1</c>.</param>
/// <param name="Source">Where it was declared.</param>
/// <param name="Reason">The error, for operators.</param>
internal sealed record Refusal(string Subject, string Source, string Reason)
{
    private const int LengthMax = 1_000;

    public string Subject { get; } = Shorten(Subject);

    public string Reason { get; } = Shorten(Reason);

    /// <summary>Gets a value that indicates whether the error was already logged.</summary>
    [JsonIgnore]
    public bool IsLogged { get; init; }

    /// <summary>Gets the service that gets no requests by the rejected route; null if it is unknown, or if no route was rejected.</summary>
    [JsonIgnore]
    public string? Service { get; init; }

    public override string ToString() => $"{Subject} ({Source}): {Reason}";

    /// <summary>Limits the length, because names and values in the store can be very long.</summary>
    private static string Shorten(string text) => text.Length <= LengthMax ? text : $"{text[..LengthMax]}...";
}
