using System.Diagnostics;
using System.Globalization;
using System.Net;
using System.Net.Security;
using Coordination.Benchmarks.Load;
using Coordination.Benchmarks.Load.Measuring;
using Coordination.Processes;

namespace Coordination.Benchmarks.Proxies;

/// <summary>A running proxy or other HTTP server that is part of a comparison. Disposal stops the process.</summary>
internal sealed class Contender : IAsyncDisposable
{
    public const string AllocatedMetric = "dotnet_gc_heap_total_allocated_total";
    public const string CompiledMetric = "dotnet_jit_compiled_methods_total";

    private static readonly TimeSpan AnswerLimit = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan AskAgainAfter = TimeSpan.FromMilliseconds(5);

    private readonly Func<ServerProcess> _start;
    private readonly DirectoryInfo _folder;
    private ServerProcess _process;

    private Contender(string name, Uri url, Func<ServerProcess> start, DirectoryInfo folder) =>
        (Name, Url, _start, _process, _folder) = (name, url, start, start(), folder);

    public string Name { get; }

    public Uri Url { get; }

    /// <summary>Gets or sets what its clients trust, if it has TLS.</summary>
    public SslClientAuthenticationOptions? Tls { get; set; }

    /// <summary>Gets or sets the port whose <c>/metrics</c> has <see cref="AllocatedMetric"/>; null if it is no .NET program.</summary>
    public Uri? Admin { get; set; }

    /// <summary>Starts a program in its own folder.</summary>
    /// <param name="name">The name in the result tables.</param>
    /// <param name="url">The URL at which the program will serve requests.</param>
    /// <param name="program">The program.</param>
    /// <param name="arguments">Returns the program's arguments, and writes the files that they name into the folder.</param>
    public static Contender Start(string name, Uri url, ServerCommand program, Func<DirectoryInfo, IEnumerable<string>> arguments)
    {
        var folder = Directory.CreateTempSubdirectory($"{name}-");
        string[] all = [.. arguments(folder)];
        return new Contender(name, url, () => ServerProcess.Start(program, folder, all), folder);
    }

    /// <summary>Returns the resource usage so far, including that of child processes.</summary>
    public ProcessUsage ReadUsage() => ProcessUsage.Read(ProcessTree.Of(_process.FindId()
        ?? throw new LoadException($"{Name} has ended; its last words:{Environment.NewLine}{_process.Output}")));

    public long CountWakeUps() => _process.FindId() is { } id ? ProcessTree.CountWakeUps(id) : 0;

    /// <summary>Returns a counter of the program; NaN if it does not report it.</summary>
    public async Task<double> ReadAsync(string metric, CancellationToken cancellation)
    {
        using var client = new HttpClient();
        var metrics = Admin is null ? "" : await client.GetStringAsync(new Uri(Admin, "/metrics"), cancellation);
        var lines = metrics.Split('\n').Select(static line => line.Split(' '));
        return lines.FirstOrDefault(line => line[0] == metric) is { } found
            ? double.Parse(found[1], CultureInfo.InvariantCulture)
            : double.NaN;
    }

    /// <summary>Waits until a request for the path returns status 200. Returns the time that this took.</summary>
    public async Task<TimeSpan> UntilAnsweredAsync(string path, CancellationToken cancellation)
    {
        using var client = new HttpClient(new SocketsHttpHandler { SslOptions = Tls }) { BaseAddress = Url };
        using var again = new PeriodicTimer(AskAgainAfter);
        var began = Stopwatch.GetTimestamp();
        while (true)
        {
            try
            {
                var isCall = path.EndsWith(H2load.Method, StringComparison.Ordinal);
                using var request = isCall ? H2load.CreateCall(path) : new(HttpMethod.Get, path);
                using var response = await client.SendAsync(request, cancellation);
                if (response.StatusCode == HttpStatusCode.OK)
                {
                    return Stopwatch.GetElapsedTime(began);
                }
            }
            catch (HttpRequestException)
            {
                // The program does not listen yet, or has exited.
            }

            if (_process.Ended.IsCancellationRequested || Stopwatch.GetElapsedTime(began) > AnswerLimit)
            {
                throw new LoadException($"{Name} does not answer {path}; its last words:{Environment.NewLine}{_process.Output}");
            }

            await again.WaitForNextTickAsync(cancellation);
        }
    }

    /// <summary>Stops the program and starts it again with the same files. Returns the time from the start to its first answer.</summary>
    public async Task<TimeSpan> RestartAsync(string path, CancellationToken cancellation)
    {
        await StopAsync();
        _process = _start();
        return await UntilAnsweredAsync(path, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Delete(recursive: true);
    }

    /// <summary>
    /// Sends SIGTERM first: a program with several processes then ends its child processes, which would survive if only the parent were
    /// killed.
    /// </summary>
    private async Task StopAsync()
    {
        if (_process.FindId() is { } id)
        {
            Signal.Send(id, Signal.Terminate);
            await _process.Exit(CancellationToken.None);
        }

        await _process.DisposeAsync();
    }
}
