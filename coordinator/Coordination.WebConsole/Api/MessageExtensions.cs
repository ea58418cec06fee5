using Coordination.WebConsole.Keys;

namespace Coordination.WebConsole.Api;

/// <summary>Adds members to the classes that are generated from the .proto files.</summary>
internal static class MessageExtensions
{
    extension(Event change)
    {
        public bool IsDelete => change.Type == "DELETE";
    }

    public static StoredKey ToStored(this KeyValue key) =>
        new(KeyText.Write(key.Key), key.Value, key.Lease, key.CreateRevision, key.ModRevision);

    public static ServiceSummary ToSummary(this ServiceName service) =>
        new(service.Name, service.Instances, service.Unhealthy, service.HasElection, service.Leader);

    /// <summary>Returns whether all keys of a range have this permission.</summary>
    public static bool Covers(this Permission permission, KeyRange range)
    {
        var end = range.End.Length == 0 ? KeyRange.Next(range.Start) : range.End;
        var limit = permission.RangeEnd.Length == 0 ? KeyRange.Next(permission.Key) : permission.RangeEnd;
        return permission.Key.AsSpan().SequenceCompareTo(range.Start) <= 0
            && (IsOpen(limit) || (!IsOpen(end) && end.AsSpan().SequenceCompareTo(limit) <= 0));

        static bool IsOpen(byte[] end) => end is [0];
    }
}
