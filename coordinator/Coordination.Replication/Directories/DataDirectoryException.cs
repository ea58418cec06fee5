namespace Coordination.Replication.Directories;

/// <summary>The exception that is thrown when a data directory cannot be used. The message says what is wrong, and what to do.</summary>
public sealed class DataDirectoryException(string message, Exception? cause = null) : Exception(message, cause);
