namespace Coordination.Replication.Directories;

/// <summary>The exception for an unusable data directory. Its message is written for the operator.</summary>
public sealed class DataDirectoryException(string message, Exception? cause = null) : Exception(message, cause);
