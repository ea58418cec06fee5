using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Server.Hosting;

/// <summary>
/// Ends the server program at the first <see cref="OutOfMemoryException"/>, before any handler of it runs. Such an exception can stand
/// between any two steps, so everything after it could work with half-changed state. The next start finds all acknowledged writes on disk.
/// </summary>
internal static partial class MemoryExhaustion
{
    private const int StandardError = 2;
    private const int WindowsStandardError = -12;
    private const int Failed = 1;

    private static readonly byte[] Message =
    [
        .. "The server has no memory left and ends. All acknowledged writes are on disk. Give it more memory, and start it again.\n"u8,
    ];

    /// <summary>Ends this process when its memory is exhausted. For the program only, not for applications with a node.</summary>
    public static void EndsProcess()
    {
        // Compile and link everything now, because both take memory.
        EventHandler<FirstChanceExceptionEventArgs> handler = OnException;
        RuntimeHelpers.PrepareDelegate(handler);
        ImmediateExit.Prepare();
        WriteMessage(0);
        AppDomain.CurrentDomain.FirstChanceException += handler;
    }

    private static void OnException(object? sender, FirstChanceExceptionEventArgs thrown)
    {
        if (thrown.Exception is OutOfMemoryException)
        {
            WriteMessage(Message.Length);
            ImmediateExit.Run(Failed);
        }
    }

    private static void WriteMessage(int length)
    {
        if (OperatingSystem.IsWindows())
        {
            _ = WriteFile(GetStdHandle(WindowsStandardError), in Message[0], length, out _, 0);
        }
        else
        {
            // The signal ends the process if nobody reads the output. 0 seconds set no timer.
            _ = Alarm(length == 0 ? 0u : 1u);
            _ = Write(StandardError, in Message[0], length);
        }
    }

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "write")]
    private static partial nint Write(int file, in byte bytes, nint count);

    [UnsupportedOSPlatform("windows")]
    [LibraryImport("libc", EntryPoint = "alarm")]
    private static partial uint Alarm(uint seconds);

    [SupportedOSPlatform("windows")]
    [LibraryImport("kernel32")]
    private static partial nint GetStdHandle(int number);

    [SupportedOSPlatform("windows")]
    [LibraryImport("kernel32")]
    private static partial int WriteFile(nint file, in byte bytes, int count, out int written, nint overlapped);
}
