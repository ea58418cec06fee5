namespace Coordination.Api.Timelines;

internal sealed partial class TimelinePart
{
    /// <summary>Gets all records with their names.</summary>
    public IEnumerable<(string Name, TimelineRecord Record)> Records =>
        Names.SelectMany(static named => named.Records.Select(record => (named.Name, TimelineRecord.From(record))));

    /// <summary>Adds records. Consecutive ones share their name.</summary>
    public void AddRecords(IEnumerable<(string Name, TimelineRecord Record)> records)
    {
        foreach (var (name, record) in records)
        {
            if (Names.Count == 0 || Names[^1].Name != name)
            {
                Names.Add(new NamedRecords { Name = name });
            }

            Names[^1].Records.Add(record.ToStored());
        }
    }
}
