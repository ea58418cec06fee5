namespace Coordination.Proxy;

/// <summary>A failed step of an order.</summary>
/// <param name="reason">One word for metrics: the type of the authority's error, such as <c>rateLimited</c>, or our own.</param>
/// <param name="message">The error, for operators.</param>
internal sealed class AcmeException(string reason, string message) : Exception(Clean(message))
{
    private const int MessageLengthMax = 600;
    private const int ReasonLengthMax = 40;

    public string Reason { get; } = reason.Length is > 0 and <= ReasonLengthMax && reason.All(char.IsAsciiLetter) ? reason : "other";

    /// <summary>Gets a value that indicates whether the same order can continue later.</summary>
    public bool IsTransient { get; init; }

    /// <summary>Gets a value that indicates whether the authority responded with 404.</summary>
    public bool IsNotFound { get; init; }

    /// <summary>Gets the pause that the authority demands; null for none.</summary>
    public TimeSpan? RetryAfter { get; init; }

    /// <summary>Gets the type of the challenge that the authority could not validate; null for other failures.</summary>
    public string? Challenge { get; init; }

    /// <summary>The message contains text from the authority, and is stored and logged.</summary>
    private static string Clean(string message) =>
        string.Concat(message.Take(MessageLengthMax).Select(static letter => char.IsControl(letter) ? ' ' : letter));
}
