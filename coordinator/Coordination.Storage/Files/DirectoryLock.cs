using Coordination.Programs;

namespace Coordination.Storage.Files;

/// <summary>Keeps other processes out of a data directory.</summary>
public static class DirectoryLock
{
    private const string FileName = "node.lock";
    private const int WindowsSharingViolation = unchecked((int)0x80070020);

    /// <summary>
    /// Takes the lock of a directory. Returns null if another process has it. The system releases the lock when the process ends, even
    /// after a crash.
    /// </summary>
    /// <exception cref="IOException">The directory cannot be written.</exception>
    public static IDisposable? TryTake(string directory)
    {
        try
        {
            return PrivateFile.Open(Path.Combine(directory, FileName), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
        }
        catch (IOException exception) when (IsHeld(exception))
        {
            return null;
        }
    }

    /// <summary>The runtime returns the system's error code, which on Unix is EWOULDBLOCK for a lock that is taken.</summary>
    private static bool IsHeld(IOException exception) => exception.HResult is 11 or 35 or WindowsSharingViolation;
}
