using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Coordination.Storage.Files;

/// <summary>A call of Windows that the runtime does not offer: syncing a directory.</summary>
[SupportedOSPlatform("windows")]
internal static partial class WindowsFiles
{
    private const int InvalidFunction = 1;
    private const int AccessDenied = 5;
    private const int NotSupported = 50;
    private const uint AddFile = 0x2;
    private const uint AddSubdirectory = 0x4;
    private const uint BackupSemantics = 0x02000000; // Needed to open a directory.

    /// <summary>
    /// Makes the names in a directory durable. NTFS keeps changes of names in order, but writes its journal later. Without this call, a
    /// power failure could take the name of a file whose content was synced before it was renamed.
    /// </summary>
    public static void SyncDirectory(string path)
    {
        // A flush needs one of these rights. In the root of a drive, users have only the second one.
        var error = Flush(path, AddFile);
        if (error == AccessDenied)
        {
            error = Flush(path, AddSubdirectory);
        }

        // Some file systems, such as those of network shares, have no such call.
        if (error is not (0 or InvalidFunction or NotSupported))
        {
            throw new IOException($"{path}: the directory cannot be synced: {Marshal.GetPInvokeErrorMessage(error)}");
        }
    }

    /// <summary>Returns the error code; 0 for success.</summary>
    private static int Flush(string path, uint access)
    {
        // The prefix allows more than 260 characters.
        var full = Path.GetFullPath(path);
        var name = full.StartsWith('\\') ? full : $@"\\?\{full}";
        using var directory = CreateFileW(name, access, FileShare.ReadWrite | FileShare.Delete, 0, FileMode.Open, BackupSemantics, 0);
        return directory.IsInvalid || FlushFileBuffers(directory) == 0 ? Marshal.GetLastPInvokeError() : 0;
    }

    [LibraryImport("kernel32", SetLastError = true, StringMarshalling = StringMarshalling.Utf16)]
    private static partial SafeFileHandle CreateFileW(
        string path, uint access, FileShare share, nint security, FileMode mode, uint flags, nint template);

    [LibraryImport("kernel32", SetLastError = true)]
    private static partial int FlushFileBuffers(SafeFileHandle file);
}
