using System.Runtime;
using System.Runtime.InteropServices;

namespace Coordination.Server.Hosting;

/// <summary>
/// Saves processor time during the start, which allocates about 10 MB. Garbage is not collected until the object is disposed or the limit
/// is reached. On Linux, the memory has large pages, which cause fewer page faults.
/// </summary>
internal sealed class StartAllocations : IDisposable
{
    private const long AllocatedMax = 32L << 20;
    private const nint LargePagesLength = 12 << 20;
    private const nint LargePageSize = 2 << 20;

    /// <summary>A no-GC region commits its memory in advance, which is too much for a small heap limit.</summary>
    private const long HeapBytesMin = 512L << 20;

    private readonly bool _isOn = GC.GetGCMemoryInfo().TotalAvailableMemoryBytes >= HeapBytesMin && GC.TryStartNoGCRegion(AllocatedMax);

    public StartAllocations()
    {
        if (OperatingSystem.IsLinux())
        {
            // The next objects follow this one.
            var first = GCHandle.Alloc(new byte[1], GCHandleType.Pinned);
            MemoryAdvice.Give(first.AddrOfPinnedObject() & -LargePageSize, LargePagesLength, MemoryAdvice.UseLargePages);
            first.Free();
        }
    }

    /// <inheritdoc/>
    public void Dispose()
    {
        // A collection has ended the region already if more was allocated.
        if (_isOn && GCSettings.LatencyMode == GCLatencyMode.NoGCRegion)
        {
            GC.EndNoGCRegion();
        }
    }
}
