namespace Coordination.Recipes;

/// <summary>The exception for a change that expects another current version of a document. Nothing was changed.</summary>
public sealed class VersionMismatchException : Exception
{
    /// <summary>The version is kept in <see cref="Exception.Data"/>, because serializers such as Orleans' transfer no fields.</summary>
    private const string CurrentKey = "Coordination.CurrentVersion";

    internal VersionMismatchException(long expected, long current)
        : base($"The current version is {current}, not {expected}. Read it, apply your change to it, and try again.") =>
        Data[CurrentKey] = current;

    /// <summary>Gets the number of the current version; 0 if there is none.</summary>
    public long Current => Data[CurrentKey] as long? ?? 0;
}
