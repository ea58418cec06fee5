namespace Coordination.Api.V2;

/// <summary>Ends a request for users or roles with an error.</summary>
internal sealed class V2AccessException(int status, string message) : Exception(message)
{
    /// <summary>Gets the status code of HTTP.</summary>
    public int Status => status;

    public static V2AccessException Conflict(string message) => new(StatusCodes.Status409Conflict, message);

    public static V2AccessException NotFound(string message) => new(StatusCodes.Status404NotFound, message);
}
