using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Coordination.Storage.Files;

/// <summary>
/// Linux system calls that the runtime does not offer: fdatasync, syncing a directory, reserving space, changing the owner. Calls that were
/// interrupted by a signal are repeated. A failed sync is not, since the second call would succeed although writes are lost.
/// </summary>
internal static partial class LinuxFiles
{
    private const int Interrupted = 4;
    private const int NoSpace = 28;
    private const int NotImplemented = 38;
    private const int NotSupported = 95;
    private const int QuotaExceeded = 122;
    private const int CurrentDirectory = -100;
    private const uint UserAndGroup = 0x8 | 0x10; // STATX_UID | STATX_GID
    private const uint Links = 0x4; // STATX_NLINK
    private const int CachedStatusOfHandle = 0x1000 | 0x4000; // AT_EMPTY_PATH | AT_STATX_DONT_SYNC
    private const int StatusBytes = 256;
    private const int UserOffset = 20; // in struct statx, which is the same for all processors
    private const int GroupOffset = 24;
    private const int LinksOffset = 16;
    private const int OpenDirectoryFlags = 0x10000 | 0x80000; // O_DIRECTORY | O_CLOEXEC
    private const int OpenDirectoryFlagsArm = 0x4000 | 0x80000; // O_DIRECTORY has another value there.

    public static bool IsDiskFull(int error) => error is NoSpace or QuotaExceeded;

    [SupportedOSPlatform("linux")]
    public static void SyncData(SafeFileHandle file, string path) => Check(fdatasync, file, path, "fdatasync");

    [SupportedOSPlatform("linux")]
    public static void SyncAll(SafeFileHandle file, string path) => Check(fsync, file, path, "fsync");

    /// <summary>Returns whether an open file has lost its last name; false if the system does not say.</summary>
    [SupportedOSPlatform("linux")]
    public static bool IsDeleted(SafeFileHandle file)
    {
        Span<byte> status = stackalloc byte[StatusBytes];
        return statx((int)file.DangerousGetHandle(), string.Empty, CachedStatusOfHandle, Links, status) == 0
            && (BitConverter.ToUInt32(status) & Links) != 0 && BitConverter.ToUInt32(status[LinksOffset..]) == 0;
    }

    /// <summary>Reserves space that reads as zeros. Returns false if the file system does not support it.</summary>
    [SupportedOSPlatform("linux")]
    public static bool TryAllocate(SafeFileHandle file, string path, long offset, long length)
    {
        while (fallocate(file, 0, offset, length) != 0)
        {
            var error = Marshal.GetLastPInvokeError();
            if (error is NotSupported or NotImplemented)
            {
                return false;
            }

            if (IsDiskFull(error))
            {
                throw new DiskFullException($"{path}: no space is left to reserve {length} bytes.");
            }

            if (error != Interrupted)
            {
                throw Failure(path, "fallocate", error);
            }
        }

        return true;
    }

    [SupportedOSPlatform("linux")]
    public static void SyncDirectory(string path)
    {
        var isArm = RuntimeInformation.ProcessArchitecture is Architecture.Arm or Architecture.Arm64;
        using var directory = open(path, isArm ? OpenDirectoryFlagsArm : OpenDirectoryFlags);
        if (directory.IsInvalid)
        {
            throw Failure(path, "open", Marshal.GetLastPInvokeError());
        }

        Check(fsync, directory, path, "fsync");
    }

    /// <summary>Gives a file the owner and the group of another one.</summary>
    [SupportedOSPlatform("linux")]
    public static void CopyOwner(string from, string to)
    {
        var status = new byte[StatusBytes];
        if (statx(CurrentDirectory, from, 0, UserAndGroup, status) != 0)
        {
            throw Failure(from, "statx", Marshal.GetLastPInvokeError());
        }

        if (chown(to, BitConverter.ToUInt32(status, UserOffset), BitConverter.ToUInt32(status, GroupOffset)) != 0)
        {
            throw Failure(to, "chown", Marshal.GetLastPInvokeError());
        }
    }

    private static void Check(Func<SafeFileHandle, int> call, SafeFileHandle file, string path, string name)
    {
        while (call(file) != 0)
        {
            // EINTR means that the call was interrupted before it did anything. It is the only error after which the written pages will
            // still reach the disk.
            var error = Marshal.GetLastPInvokeError();
            if (error != Interrupted)
            {
                throw Failure(path, name, error);
            }
        }
    }

    private static IOException Failure(string path, string call, int error) =>
        IsDiskFull(error)
            ? new DiskFullException($"{path}: {call} failed: {Marshal.GetPInvokeErrorMessage(error)}.")
            : new IOException($"{path}: {call} failed: {Marshal.GetPInvokeErrorMessage(error)}.", error);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true)]
    private static partial int fdatasync(SafeFileHandle file);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true)]
    private static partial int fsync(SafeFileHandle file);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true)]
    private static partial int fallocate(SafeFileHandle file, int mode, long offset, long length);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int statx(int directory, string path, int flags, uint mask, Span<byte> status);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial int chown(string path, uint user, uint group);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", SetLastError = true, StringMarshalling = StringMarshalling.Utf8)]
    private static partial SafeFileHandle open(string path, int flags);
}
