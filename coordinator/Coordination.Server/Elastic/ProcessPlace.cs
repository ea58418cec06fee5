namespace Coordination.Server.Elastic;

/// <summary>The zone and the machine of a process. An empty name is unknown, and differs from every other name.</summary>
internal sealed record ProcessPlace(string Zone, string Machine)
{
    /// <summary>Gets the place of a process that has not reported one, such as a process of an earlier release.</summary>
    public static ProcessPlace Unknown { get; } = new(string.Empty, string.Empty);

    /// <summary>Parses the result of <see cref="ToText"/>.</summary>
    public static ProcessPlace Parse(string? text) => text?.Split('/') is [var zone, var machine]
        ? new ProcessPlace(Uri.UnescapeDataString(zone), Uri.UnescapeDataString(machine))
        : Unknown;

    /// <summary>Returns how many other places would fail together with this one. Less is better, and zones count first.</summary>
    public (int InZone, int OnMachine) CountShared(IEnumerable<ProcessPlace> others)
    {
        List<ProcessPlace> all = [.. others];
        return (
            all.Count(other => Zone.Length > 0 && other.Zone == Zone), all.Count(other => Machine.Length > 0 && other.Machine == Machine));
    }

    public string ToText() => $"{Uri.EscapeDataString(Zone)}/{Uri.EscapeDataString(Machine)}";
}
