using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Coordination.Ctl.Running.Processes;

/// <summary>The calls and constants of Linux that .NET does not offer. They are the same on x64 and arm64, with glibc and musl.</summary>
[SupportedOSPlatform("linux")]
internal static partial class Libc
{
    public const int SIGHUP = 1;
    public const int SIGINT = 2;
    public const int SIGQUIT = 3;
    public const int SIGKILL = 9;
    public const int SIGUSR1 = 10;
    public const int SIGUSR2 = 12;
    public const int SIGPIPE = 13;
    public const int SIGTERM = 15;
    public const int SIGCHLD = 17;
    public const int SIGTSTP = 20;
    public const int SIGTTIN = 21;
    public const int SIGTTOU = 22;
    public const int SIGWINCH = 28;

    public const int ECHILD = 10;
    public const int WNOHANG = 1;
    public const int SIG_DFL = 0;
    public const int SIG_IGN = 1;
    public const int RLIMIT_NOFILE = 7;
    public const int X_OK = 1;
    public const int AF_UNIX = 1;
    public const int SOCK_STREAM = 1;
    public const int SOCK_CLOEXEC = 0x80000;
    public const int F_SETFD = 2;
    public const int FD_CLOEXEC = 1;
    public const int F_SETPIPE_SZ = 1031;
    public const int F_SETFL = 4;
    public const int F_SETOWN = 8;
    public const int F_SETSIG = 10;
    public const int O_ASYNC = 0x2000;
    public const int CLOCK_BOOTTIME = 7;
    public const int TIMER_ABSTIME = 1;
    public const int PR_SET_NAME = 15;
    public const int PR_SET_CHILD_SUBREAPER = 36;
    public const short POSIX_SPAWN_SETPGROUP = 2;
    public const short POSIX_SPAWN_SETSIGDEF = 4;
    public const short POSIX_SPAWN_SETSIGMASK = 8;

    /// <summary>A number of words that is enough for each of the opaque structures.</summary>
    public const int OpaqueLength = 64;

    /// <summary>Returns a <c>sigset_t</c>.</summary>
    public static long[] SetOf(params int[] signals) => [signals.Sum(static signal => 1L << (signal - 1)), .. new long[OpaqueLength]];

    [LibraryImport("libc")]
    public static partial int kill(int process, int signal);

    [LibraryImport("libc")]
    public static partial nint signal(int signal, nint handler);

    [LibraryImport("libc")]
    public static partial int getpgrp();

    [LibraryImport("libc")]
    public static partial int getpgid(int process);

    [LibraryImport("libc")]
    public static partial int setsid();

    [LibraryImport("libc")]
    public static partial int setpgid(int process, int group);

    [LibraryImport("libc")]
    public static partial int getrlimit(int resource, Span<long> limits);

    [LibraryImport("libc")]
    public static partial int setrlimit(int resource, ReadOnlySpan<long> limits);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int waitpid(int process, out int status, int options);

    [LibraryImport("libc")]
    public static partial int prctl(int option, nint value, nint unused3, nint unused4, nint unused5);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int access(string path, int mode);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int socketpair(int domain, int type, int protocol, Span<int> ends);

    [LibraryImport("libc", SetLastError = true)]
    public static partial int pipe(Span<int> ends);

    [LibraryImport("libc")]
    public static partial int close(int file);

    [LibraryImport("libc")]
    public static partial int fcntl(int file, int command, nint argument);

    [LibraryImport("librt.so.1", SetLastError = true)]
    public static partial int timer_create(int clock, ReadOnlySpan<int> signalEvent, out nint timer);

    [LibraryImport("librt.so.1", SetLastError = true)]
    public static partial int timer_settime(nint timer, int flags, ReadOnlySpan<long> intervalAndTime, nint previous);

    [LibraryImport("libc", StringMarshalling = StringMarshalling.Utf8)]
    public static partial int posix_spawn(
        out int process, string path, Span<long> actions, Span<long> attributes,
        ReadOnlySpan<nint> arguments, ReadOnlySpan<nint> variables);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_init(Span<long> attributes);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setflags(Span<long> attributes, short flags);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setpgroup(Span<long> attributes, int group);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setsigdefault(Span<long> attributes, ReadOnlySpan<long> signals);

    [LibraryImport("libc")]
    public static partial int posix_spawnattr_setsigmask(Span<long> attributes, ReadOnlySpan<long> signals);

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_init(Span<long> actions);

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_adddup2(Span<long> actions, int file, int copy);

    [LibraryImport("libc")]
    public static partial int posix_spawn_file_actions_destroy(Span<long> actions);
}
