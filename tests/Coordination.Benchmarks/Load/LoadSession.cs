using Coordination.Benchmarks.Load.Measuring;
using Coordination.Benchmarks.Load.Options;
using Coordination.Benchmarks.Load.Reporting;
using Coordination.Benchmarks.Load.Servers;
using Coordination.Benchmarks.Load.Workloads;

namespace Coordination.Benchmarks.Load;

/// <summary>
/// One run of the command: its targets, its workloads and their results. Within each workload, the servers alternate from one repetition to
/// the next, so that slow changes in the machine's speed affect all of them equally. Owns the folder for the servers' data.
/// </summary>
internal sealed class LoadSession : IDisposable
{
    private readonly string _dataDirectory;
    private readonly ServerSecurity _security;
    private readonly List<Measurement> _measurements = [];
    private readonly List<string> _failures = [];

    private LoadSession(LoadOptions options, IReadOnlyList<string> programs, string dataDirectory)
    {
        Options = options;
        _dataDirectory = dataDirectory;
        _security = new ServerSecurity(options.HasTls, options.HasUsers);
        Workloads = [.. WorkloadList.All.Where(IsWanted)];
        Targets = options.Endpoints.Count > 0
            ? [new RunningTarget(options.Endpoints, options.Pids)]
            : [
                .. options.Servers.Zip(
                    programs, (name, program) => new LaunchedTarget(name, program, options.Nodes, dataDirectory, _security)),
            ];
    }

    public LoadOptions Options { get; }

    public IReadOnlyList<IServerTarget> Targets { get; }

    public IReadOnlyList<IWorkload> Workloads { get; }

    public IReadOnlyList<Measurement> Measurements => _measurements;

    /// <summary>Gets a message for each failed measurement.</summary>
    public IReadOnlyList<string> Failures => _failures;

    /// <summary>Gets the type of the file system that contains the servers' data.</summary>
    public string FileSystem => new DriveInfo(_dataDirectory).DriveFormat;

    /// <exception cref="LoadException">A program is missing, or the data folder cannot be created.</exception>
    public static LoadSession Open(LoadOptions options)
    {
        string[] programs = options.Endpoints.Count > 0 ? [] : [.. options.Servers.Select(name => Locate(name, options))];
        try
        {
            var dataDirectory = options.DataDirectory is null
                ? Directory.CreateTempSubdirectory("coordination-load-").FullName
                : Directory.CreateDirectory(Path.Combine(Path.GetFullPath(options.DataDirectory), $"load-{Guid.NewGuid():N}")).FullName;
            return new LoadSession(options, programs, dataDirectory);
        }
        catch (Exception unusable) when (unusable is IOException or UnauthorizedAccessException)
        {
            throw new LoadException($"the folder for the servers' data cannot be used: {unusable.Message}", unusable);
        }
    }

    public void Run(CancellationToken cancellation)
    {
        foreach (var workload in Workloads)
        {
            if (workload.NeedsLaunch)
            {
                Repeat(workload, Targets, cancellation);
                continue;
            }

            List<KeptTarget> kept = [.. Targets.Select(static target => new KeptTarget(target))];
            try
            {
                Repeat(workload, kept.FindAll(target => WarmUp(workload, target, cancellation)), cancellation);
            }
            finally
            {
                kept.ForEach(static target => target.Dispose());
            }
        }
    }

    public void Dispose()
    {
        _security.Dispose();
        Directory.Delete(_dataDirectory, recursive: true);
    }

    /// <summary>Runs a workload until the server is warm. Returns false if it fails.</summary>
    private bool WarmUp(IWorkload workload, KeptTarget target, CancellationToken cancellation)
    {
        for (var round = 1; round <= CompilerTime.RoundsMax; round++)
        {
            var compiler = new CompilerTime(target.Pids);
            if (TryRun(workload, target, $"warm-up {round}", cancellation) is null)
            {
                return false;
            }

            // The first round starts the processes.
            if (round > 1 && compiler.IsWarm())
            {
                break;
            }
        }

        return true;
    }

    private void Repeat(IWorkload workload, IReadOnlyList<IServerTarget> targets, CancellationToken cancellation)
    {
        for (var repetition = 1; repetition <= (workload.IsLong ? 1 : Options.Repetitions); repetition++)
        {
            foreach (var target in targets)
            {
                if (TryRun(workload, target, $"repetition {repetition}", cancellation) is { } figures)
                {
                    _measurements.Add(new Measurement(workload.Name, target.Name, repetition, figures));
                }
            }
        }
    }

    private Dictionary<Measure, double>? TryRun(IWorkload workload, IServerTarget target, string step, CancellationToken cancellation)
    {
        var what = $"{workload.Name} on {target.Name}, {step}";
        try
        {
            var figures = workload.Run(target, Options, cancellation);
            Console.Error.WriteLine($"{what}: {string.Join(", ", FigureFormat.Describe(figures))}");
            return figures;
        }
        catch (LoadException) when (cancellation.IsCancellationRequested)
        {
            // Ctrl-C interrupts this process and its servers. Do not report the interrupted servers as failed.
            cancellation.ThrowIfCancellationRequested();
        }
        catch (LoadException failed)
        {
            _failures.Add($"{what}: {failed.Message}");
            Console.Error.WriteLine($"{what}: FAILED: {failed.Message}");
        }

        return null;
    }

    private bool IsWanted(IWorkload workload) => Options.Workloads.Count > 0
        ? Options.Workloads.Contains(workload.Name, StringComparer.Ordinal)
        : !(workload.NeedsLaunch && Options.Endpoints.Count > 0);

    private static string Locate(string name, LoadOptions options)
    {
        if (name == "etcd")
        {
            return EtcdProgram.Locate(options.EtcdPath);
        }

        return EtcdProgram.Find(options.CoordinatorPath ?? name)
            ?? throw new LoadException($"there is no program {options.CoordinatorPath}: publish the server, then check --coordinator.");
    }
}
