namespace Coordination.Client;

/// <summary>
/// The base class of the client's exceptions. Unless it is an <see cref="OutcomeUnknownException"/>, the operation changed nothing.
/// </summary>
public abstract class CoordinationException : Exception
{
    /// <summary>Properties are kept in <see cref="Exception.Data"/>, because serializers such as Orleans' transfer no fields.</summary>
    private const string ErrorKey = "Coordination.Error";

    private protected CoordinationException(CoordinationError error, string message, Exception? cause)
        : base(message, cause) => Data[ErrorKey] = (int)error;

    /// <summary>Gets the reason of the failure.</summary>
    public CoordinationError Error => Data[ErrorKey] is int error ? (CoordinationError)error : CoordinationError.Failed;
}
