using System.Collections.Concurrent;
using System.Text.Json;
using System.Text.Json.Serialization;
using Microsoft.Extensions.Logging;

namespace Coordination.ServiceDiscovery;

/// <summary>
/// The state file of an application: the last known instances and splits of the services that it calls. Errors are only logged. One loop
/// writes the newest state, and pauses after each write. Thread-safe.
/// </summary>
internal sealed partial class SavedServices(string path, ILogger logger, TimeProvider time)
{
    private const string Format = "coordination-discovery-state 1 ";

    private static readonly TimeSpan Pause = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, Service> _services = new(Read(path, logger));
    private readonly ChangeSignal _changed = new();
    private readonly Lock _writing = new();
    private volatile bool _isDirty;
    private string? _lastError;

    public Service? Find(string name) => _services.GetValueOrDefault(name);

    public void Set(string name, IEnumerable<ServiceInstance> instances, ServiceSplit? split)
    {
        if (_services.ContainsKey(name) || _services.Count < FollowedRegistry.UnusedMax)
        {
            _services[name] = new Service([.. instances.Select(StoredInstance.Of)], split?.Shares);
            _isDirty = true;
            _changed.Raise();
        }
    }

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await _changed.WaitUntilAsync(() => _isDirty, cancellationToken).ConfigureAwait(false);
            Flush();
            await Task.Delay(Pause, time, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Writes the file if the state has changed.</summary>
    public void Flush()
    {
        try
        {
            lock (_writing)
            {
                if (_isDirty)
                {
                    _isDirty = false;
                    Replace();
                }
            }
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            _isDirty = true;
            if (Interlocked.Exchange(ref _lastError, failure.Message) != failure.Message)
            {
                Log.CannotWrite(logger, path, failure.Message);
            }
        }
    }

    private static Dictionary<string, Service> Read(string path, ILogger logger)
    {
        try
        {
            return File.Exists(path) ? StateFileFormat.Read(File.ReadAllBytes(path), Format, Json.Default.DictionaryStringService) : [];
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException or InvalidDataException)
        {
            Log.CannotRead(logger, path, unreadable.Message);
            return [];
        }
    }

    private void Replace()
    {
        // Replicas on one machine can share the file.
        var temporary = $"{path}.{UniqueId.Process}.new";
        var options = new FileStreamOptions { Mode = FileMode.CreateNew, Access = FileAccess.Write };
        if (!OperatingSystem.IsWindows())
        {
            options.UnixCreateMode = UnixFileMode.UserRead | UnixFileMode.UserWrite;
        }

        try
        {
            using (var file = new FileStream(temporary, options))
            {
                StateFileFormat.Write(file, Format, _services.ToArray().ToDictionary(), Json.Default.DictionaryStringService);
                file.Flush(flushToDisk: true);
            }

            File.Move(temporary, path, overwrite: true);
        }
        finally
        {
            File.Delete(temporary);
        }
    }

    /// <summary>A saved service. Without instances, its name was that of an ordinary host.</summary>
    internal sealed record Service(IReadOnlyList<StoredInstance> Instances, IReadOnlyList<SplitShare>? Split);

    [JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
    [JsonSerializable(typeof(Dictionary<string, Service>))]
    private sealed partial class Json : JsonSerializerContext;

    private static partial class Log
    {
        [LoggerMessage(7470, LogLevel.Warning, "The state file {Path} of service discovery is not used: {Reason}")]
        public static partial void CannotRead(ILogger logger, string path, string reason);

        [LoggerMessage(7471, LogLevel.Warning, "The state file {Path} of service discovery cannot be written: {Reason}")]
        public static partial void CannotWrite(ILogger logger, string path, string reason);
    }
}
