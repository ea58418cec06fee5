using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Coordination.Replication.Hosting;

namespace Coordination.Server.Hosting;

/// <summary>
/// Divides the memory of the process, if its container or <c>--memory-limit-bytes</c> limits it, between the heap of .NET and everything
/// else. The budgets of the stores, states and logs follow, because they are parts of the memory that .NET reports as available.
/// </summary>
internal static partial class MemoryLimit
{
    /// <summary>The smallest limit. A node at rest takes a third of it.</summary>
    public const long BytesMin = 256L << 20;

    /// <summary>The setting of .NET for the size of its heap.</summary>
    private const string HeapLimitKey = "GCHeapHardLimit";

    /// <summary>What RocksDB, threads and the program take at least when the node is busy.</summary>
    private const long NativeBytesMin = 104L << 20;

    /// <summary>Below this limit, memory that the C library has freed is returned to the system.</summary>
    private const long TrimmedBytesMax = 1L << 30;

    /// <summary>Each thread keeps buffers, among them one array of each size that it has returned to .NET's shared pool.</summary>
    private const long HeapBytesPerThread = 4L << 20;

    private static readonly TimeSpan TrimInterval = TimeSpan.FromSeconds(2);

    /// <summary>Keeps the timer until the process ends.</summary>
    private static Timer? _trimming;

    /// <summary>Gets a value that indicates whether the process is a server, and not an application that hosts a node.</summary>
    public static bool IsOwnProcess { get; private set; }

    /// <summary>Sets the limit; 0 for that of the container, if there is one.</summary>
    public static void Set(long bytes)
    {
        IsOwnProcess = true;
        if (Find(bytes, FindContainerHeap()) is not { } limit)
        {
            return;
        }

        var heap = HeapOf(limit);
        if (heap < GC.GetGCMemoryInfo().TotalAvailableMemoryBytes)
        {
            AppContext.SetData(HeapLimitKey, (ulong)heap);
            GC.RefreshMemoryLimit();
        }

        if (heap <= HeapCheck.HeapBytesMax)
        {
            HeapTrimmer.Current = new HeapTrimmer(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);
            Client.ThreadPoolGuard.ThreadsMax = (int)(heap / HeapBytesPerThread);

            // By default, the shared pool keeps 32 arrays of each size for each core, even if they have megabytes.
            Environment.SetEnvironmentVariable("DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXPARTITIONCOUNT", "1");
            Environment.SetEnvironmentVariable("DOTNET_SYSTEM_BUFFERS_SHAREDARRAYPOOL_MAXARRAYSPERPARTITION", "2");
        }

        if (limit < TrimmedBytesMax && OperatingSystem.IsLinux())
        {
            _trimming = StartTrimming();
        }
    }

    /// <summary>Returns the part of a limit for the heap of .NET: three quarters, as .NET itself takes in a container, or less.</summary>
    internal static long HeapOf(long limit) => Math.Max(limit / 2, Math.Min(limit / 4 * 3, limit - NativeBytesMin));

    /// <summary>Returns the lower one of two limits; null if there is none.</summary>
    /// <param name="bytes">The limit of the process; 0 for none.</param>
    /// <param name="containerHeap">The heap that .NET takes in a container, three quarters of its limit; 0 outside of one.</param>
    internal static long? Find(long bytes, long containerHeap)
    {
        var container = containerHeap / 3 * 4;
        return (bytes, container) switch
        {
            (0, 0) => null,
            (0, _) => container,
            (_, 0) => bytes,
            _ => Math.Min(bytes, container),
        };
    }

    private static long FindContainerHeap() =>
        GC.GetConfigurationVariables().TryGetValue(HeapLimitKey, out var heap) ? Convert.ToInt64(heap, provider: null) : 0;

    [SupportedOSPlatform("linux")]
    private static Timer StartTrimming() => new(static _ => _ = Trim(0), null, TrimInterval, TrimInterval);

    [SupportedOSPlatform("linux")]
    [LibraryImport("libc", EntryPoint = "malloc_trim")]
    private static partial int Trim(nint kept);
}
