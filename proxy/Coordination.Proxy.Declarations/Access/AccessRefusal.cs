namespace Coordination.Proxy;

/// <summary>The reason why a request may not use its route.</summary>
/// <param name="Status">The status code.</param>
/// <param name="Text">The text for the client; null to send the authentication service's own response.</param>
/// <param name="Challenge">The value of <c>WWW-Authenticate</c>; null for none.</param>
internal sealed record AccessRefusal(int Status, string? Text, string? Challenge = null)
{
    public static readonly AccessRefusal Closed = new(
        StatusCodes.Status503ServiceUnavailable, "The route is closed because of an error in the proxy's configuration document.")
    {
        Error = ProxyError.Configuration,
    };

    /// <summary>Gets the error type for the header <c>Proxy-Status</c>.</summary>
    public string Error { get; init; } = ProxyError.RequestDenied;

    /// <summary>Gets the body of the authentication service's response.</summary>
    public byte[] Body { get; init; } = [];

    /// <summary>Creates the refusal for a check that could not be made.</summary>
    public static AccessRefusal Unavailable(string text) =>
        new(StatusCodes.Status503ServiceUnavailable, text) { Error = ProxyError.DestinationUnavailable };
}
