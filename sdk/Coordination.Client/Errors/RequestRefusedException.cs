namespace Coordination.Client;

/// <summary>
/// The exception for an operation that the server refused. <see cref="CoordinationException.Error"/> has the reason, and the message is the
/// server's.
/// </summary>
public sealed class RequestRefusedException : CoordinationException
{
    internal RequestRefusedException(CoordinationError error, string message, Exception? cause)
        : base(error, message, cause)
    {
    }

    /// <summary>Gets the end of the message that names a missing grant; empty for none.</summary>
    internal string GrantAdvice { get; init; } = "";
}
