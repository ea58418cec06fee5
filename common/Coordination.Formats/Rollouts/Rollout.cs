using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Formats;

/// <summary>The last rollout of a service, as it is stored. It replaces the service's split, also after it has ended. Immutable.</summary>
/// <param name="Id">Distinguishes it from other rollouts of the service.</param>
/// <param name="From">The old version.</param>
/// <param name="To">The new version.</param>
/// <param name="Settings">The steps and margins.</param>
/// <param name="State">A <see cref="RolloutState"/>.</param>
/// <param name="Step">The index of the current or last step.</param>
/// <param name="Changed">When the step began, or the rollout ended. Only for display.</param>
/// <param name="Reason">Why it has ended; null while it runs.</param>
/// <param name="DocumentSplits">
/// The split of the service at the start, by the name of the configuration document. Proxies add it, in order to detect changes.
/// </param>
/// <param name="Deadline">When it is rolled back unless it has ended, by the clock of any proxy; null for never.</param>
internal sealed record Rollout(
    string Id, string From, string To, RolloutSettings Settings, string State, int Step, string? Changed = null, string? Reason = null,
    IReadOnlyDictionary<string, string>? DocumentSplits = null, string? Deadline = null)
{
    /// <summary>The default time that a rollout has in addition to the minimum time of its steps.</summary>
    public static readonly TimeSpan DelayDefault = TimeSpan.FromHours(24);

    [JsonIgnore]
    public bool IsRunning => State == RolloutState.Running;

    /// <summary>Gets the percentage of the requests for the new version; null if the configuration document decides.</summary>
    [JsonIgnore]
    public int? Percent => State switch
    {
        RolloutState.Running => Settings.Steps[Step],
        RolloutState.Completed => 100,
        RolloutState.Superseded => null,
        _ => 0,
    };

    /// <summary>Gets the version that gets all requests; null while the rollout runs, or if the configuration document decides.</summary>
    [JsonIgnore]
    public string? Winner => Percent switch { 0 => From, 100 => To, _ => null };

    /// <summary>Creates a rollout at its first step.</summary>
    /// <param name="from">The old version.</param>
    /// <param name="to">The new version.</param>
    /// <param name="settings">The steps and margins.</param>
    /// <param name="now">The current time.</param>
    /// <param name="limit">The time until the deadline; null for the default, and zero for none.</param>
    public static Rollout Start(string from, string to, RolloutSettings settings, DateTimeOffset now, TimeSpan? limit = null) =>
        new(Guid.NewGuid().ToString("N"), from, to, settings, RolloutState.Running, 0, StoredTime.Write(now))
        {
            Deadline = limit == TimeSpan.Zero ? null : StoredTime.Write(now + (limit ?? (settings.GetMinimumTime() + DelayDefault))),
        };

    /// <summary>Reads a value. Returns null if it is invalid.</summary>
    public static Rollout? Find(ReadOnlySpan<byte> value) =>
        StoredJson.Find(value, RolloutJson.Default.Rollout) is { } found && RolloutState.IsKnown(found.State) && found.From != found.To
        && found.Settings.FindError() is null && found.Step >= 0 && found.Step < found.Settings.Steps.Count
            ? found
            : null;

    /// <summary>
    /// Returns the versions that a new rollout can start from, unless the user names one. The old version gets most requests, so only
    /// versions that already have a share qualify. The user must choose if there are several.
    /// </summary>
    /// <param name="previous">The last rollout of the service; null for none.</param>
    /// <param name="instances">The version of each instance, and whether the document gives the instance a share.</param>
    /// <param name="to">The new version.</param>
    public static IReadOnlyList<string> FindOldVersions(
        Rollout? previous, IEnumerable<(string Version, bool HasShare)> instances, string to) =>
    [
        .. instances.Where(one => previous?.Winner is { } winner ? one.Version == winner : one.HasShare).Select(static one => one.Version)
            .Where(version => version.Length > 0 && version != to).Distinct().Order(StringComparer.Ordinal),
    ];

    public byte[] Write() => JsonSerializer.SerializeToUtf8Bytes(this, RolloutJson.Default.Rollout);

    public Rollout End(string state, string reason, DateTimeOffset now) =>
        this with { State = state, Reason = reason, Changed = StoredTime.Write(now) };

    public Rollout Abort(DateTimeOffset now) => End(RolloutState.Aborted, $"An operator sent all requests back to version {From}.", now);

    public Rollout Promote(DateTimeOffset now) => End(RolloutState.Completed, $"An operator sent all requests to version {To}.", now);
}
