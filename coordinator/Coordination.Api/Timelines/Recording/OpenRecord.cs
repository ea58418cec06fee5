namespace Coordination.Api.Timelines.Recording;

/// <summary>A record that has not ended. The store gets it only at the end of a batch, so most short holds are added once.</summary>
internal sealed class OpenRecord(string name, TimelineRecord record)
{
    public string Name => name;

    public TimelineRecord Record { get; set; } = record;

    public bool IsClosed { get; set; }
}
