using System.Globalization;
using System.Security.Cryptography;
using System.Text.RegularExpressions;

namespace Coordination.Site.Tests.Deployment;

/// <summary>The folder with the encrypted backups, and the worker that fills it.</summary>
internal sealed partial class Backups
{
    private readonly string _folder;
    private readonly string _key;
    private readonly Operator _operator;

    public Backups(DirectoryInfo folder, Operator person)
    {
        _folder = folder.CreateSubdirectory("backups").FullName;
        _key = Path.Combine(folder.FullName, "backup.key");
        _operator = person;
        File.WriteAllText(_key, $"{RandomNumberGenerator.GetHexString(64)}\n");
        Worker = new Service("backup-worker", folder);
    }

    public Service Worker { get; }

    /// <summary>Gets the arguments that name the place and its key.</summary>
    public IEnumerable<string> Place => [_folder, $"--encryption-key-file={_key}"];

    /// <summary>Gets the times of all states that can be restored, in order.</summary>
    public IReadOnlyList<DateTime> Times =>
    [
        .. Directory.EnumerateFiles(_folder).Select(static file => SavedState().Match(file)).Where(static name => name.Success)
            .Select(static name => DateTime.ParseExact(name.Groups[1].Value, "yyyyMMdd'T'HHmmss.fff", CultureInfo.InvariantCulture))
            .Order(),
    ];

    /// <summary>Gets or sets the connection setting of the worker; null if it runs as the operator.</summary>
    public string? Setting { get; set; }

    public void StartWorker() => Worker.Start(
        Operator.Program,
        [
            .. Setting is null ? _operator.Connection : [$"--endpoints={Setting}", .. Operator.Timeouts], "backup", "save", .. Place,
            "--every=1m", "--changes-every=1s",
        ]);

    /// <summary>Returns the arguments that select a state.</summary>
    public string[] At(DateTime time) => [.. Place, $"--at={time.ToString("yyyy-MM-dd'T'HH:mm:ss.fff'Z'", CultureInfo.InvariantCulture)}"];

    /// <summary>Waits until the worker has saved the present state, and returns the time of that state.</summary>
    public async Task<DateTime> Saved()
    {
        var now = DateTime.UtcNow;
        await Wait.While(() => Times.Count(time => time > now) > 1
            ? null
            : $"the worker saves nothing: {Worker.Log.TrimEnd().Split('\n')[^1]}");
        return Times.Where(time => time > now).ElementAt(1);
    }

    /// <summary>
    /// Returns a time up to which a state has all writes. Its own time is taken after the reads, which begin after the previous state.
    /// </summary>
    public DateTime CompleteUntil(DateTime state) => Times.LastOrDefault(time => time < state);

    [GeneratedRegex(@"(\d{8}T\d{6}\.\d{3})Z\.(json|changes\.enc)$")]
    private static partial Regex SavedState();
}
