using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Microsoft.Win32.SafeHandles;

namespace Coordination.Client;

/// <summary>
/// Locks files, and identifies them. A copy of a file has another identity, also in a container, a snapshot or another machine, as long as
/// the original is open.
/// </summary>
[SupportedOSPlatform("linux")]
internal static partial class FileIdentity
{
    private const int ExclusiveWithoutWait = 2 | 4;
    private const int EmptyPath = 0x1000;
    private const uint WantsInode = 0x100;

    /// <summary>The length of <c>struct statx</c> and the offsets of its fields, which are the same on all architectures.</summary>
    private const int StatusLength = 256, InodeOffset = 32, DeviceOffset = 136;

    /// <summary>
    /// Locks a file until it is closed, and returns its identity. Returns null if that fails. .NET's own lock is not enough, because .NET
    /// ignores file systems without locks, and can be configured to take none.
    /// </summary>
    /// <exception cref="IOException">The id of the running kernel cannot be read.</exception>
    /// <exception cref="EntryPointNotFoundException">The C library is too old.</exception>
    public static string? TryLock(SafeFileHandle file)
    {
        Span<byte> status = stackalloc byte[StatusLength];
        var descriptor = (int)file.DangerousGetHandle();
        if (Lock(descriptor, ExclusiveWithoutWait) != 0 || GetStatus(descriptor, "", EmptyPath, WantsInode, status) != 0
            || (MemoryMarshal.Read<uint>(status) & WantsInode) == 0)
        {
            return null;
        }

        GC.KeepAlive(file);
        var boot = File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();
        var (device, inode) = (MemoryMarshal.Read<ulong>(status[DeviceOffset..]), MemoryMarshal.Read<ulong>(status[InodeOffset..]));
        return boot.Length == 0 ? null : $"{boot} {device:x} {inode:x}";
    }

    [LibraryImport("libc", EntryPoint = "flock")]
    private static partial int Lock(int descriptor, int operation);

    [LibraryImport("libc", EntryPoint = "statx", StringMarshalling = StringMarshalling.Utf8)]
    private static partial int GetStatus(int descriptor, string path, int flags, uint fields, Span<byte> status);
}
