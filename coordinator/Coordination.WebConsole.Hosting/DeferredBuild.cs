using System.ComponentModel;
using System.Diagnostics;
using System.Reflection;

namespace Coordination.WebConsole.Hosting;

/// <summary>
/// Builds the console when it is first needed. A Debug build leaves that to its program, which then serves sooner. Thread-safe.
/// </summary>
internal sealed class DeferredBuild
{
    private readonly string _project;
    private readonly string _folder;
    private int _isRunning;
    private volatile string? _failure;

    private DeferredBuild(string project, string folder)
    {
        _project = project;
        _folder = folder;
    }

    /// <summary>Gets the build, or null if this assembly contains the console, as in every release.</summary>
    public static DeferredBuild? Current { get; } =
        FindMetadata("ConsoleProject") is { } project && FindMetadata("ConsoleOutput") is { } folder ? new(project, folder) : null;

    /// <summary>Gets a value that indicates whether the files are ready. The console's project writes the mark last.</summary>
    public bool IsComplete => File.Exists(Path.Combine(_folder, "complete"));

    /// <summary>Gets the reason why the build failed, or null.</summary>
    public string? Failure => _failure;

    /// <summary>Starts the build on its own thread, unless it is running, is complete or has failed.</summary>
    public void Start()
    {
        if (!IsComplete && _failure is null && Interlocked.Exchange(ref _isRunning, 1) == 0)
        {
            new Thread(Run) { IsBackground = true, Name = "Console build" }.Start();
        }
    }

    /// <summary>Opens a compressed file, or returns null if the console does not have it.</summary>
    public Stream? Open(string name)
    {
        var root = Path.Combine(_folder, "wwwroot");
        return Directory.EnumerateFiles(root, "*.gz", SearchOption.AllDirectories)
            .FirstOrDefault(path => Path.GetRelativePath(root, path).Replace('\\', '/') == name + ".gz") is { } file
            ? File.OpenRead(file)
            : null;
    }

    private static string? FindMetadata(string key) =>
        typeof(DeferredBuild).Assembly.GetCustomAttributes<AssemblyMetadataAttribute>().FirstOrDefault(one => one.Key == key)?.Value;

    private void Run()
    {
        var advice = $"Run 'dotnet publish -c Debug {_project}', and reload this page.";
        try
        {
            Directory.CreateDirectory(_folder);
            using var exclusive = TryLockFolder();
            if (exclusive is not null && !IsComplete && !TryPublish())
            {
                _failure = $"The console could not be built. {advice}";
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException or Win32Exception)
        {
            _failure = $"The console could not be built: {failure.Message.TrimEnd('.')}. {advice}";
        }
        finally
        {
            Volatile.Write(ref _isRunning, 0);
        }
    }

    /// <summary>Returns null while another process builds the console. The next request tries again.</summary>
    private FileStream? TryLockFolder()
    {
        var path = Path.Combine(_folder, "lock");
        try
        {
            return File.Open(path, FileMode.OpenOrCreate, FileAccess.Read, FileShare.None);
        }
        catch (IOException) when (File.Exists(path))
        {
            return null;
        }
    }

    private bool TryPublish()
    {
        // It is not disposed, because the exit of this process can still use it.
        var build = Process.Start(
            Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet",
            ["publish", _project, "--configuration", "Debug", "--output", _folder, "--nologo", "-noConsoleLogger", "-maxCpuCount:1"]);
        AppDomain.CurrentDomain.ProcessExit += Stop;
        build.WaitForExit();
        AppDomain.CurrentDomain.ProcessExit -= Stop;
        return build.ExitCode == 0;

        void Stop(object? sender, EventArgs exit) => build.Kill();
    }
}
