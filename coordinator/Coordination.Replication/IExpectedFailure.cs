namespace Coordination.Replication;

/// <summary>An exception that is normal while a cluster changes. A <see cref="BackgroundTask"/> does not log it as an error.</summary>
public interface IExpectedFailure
{
    /// <summary>Gets the reason.</summary>
    string Message { get; }
}
