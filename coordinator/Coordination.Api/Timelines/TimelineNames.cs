using System.Text;
using Coordination.StateMachine.Mvcc.Index;

namespace Coordination.Api.Timelines;

/// <summary>The names of timelines. A lock, an election or a service has the prefix of its keys, without the last slash.</summary>
internal static class TimelineNames
{
    public const string Services = "services/";

    /// <summary>Longer names are not recorded.</summary>
    public const int BytesMax = 512;

    private const string Cluster = ".cluster";

    public static string OfPartition(uint partition) => partition == 0 ? Cluster : $"{Cluster}/{partition}";

    /// <summary>Returns the partition whose leaders a name has; null for the names of keys.</summary>
    public static uint? FindPartition(string name) => name == Cluster ? 0
        : name.StartsWith(Cluster + "/", StringComparison.Ordinal) && uint.TryParse(name.AsSpan(Cluster.Length + 1), out var partition)
            ? partition
            : null;

    public static KeyRange KeysOf(string name) => KeyRange.OfPrefix(Encoding.UTF8.GetBytes($"{name}/"));

    /// <summary>Returns whose share a record uses: that of its application or user, or else that of its kind of name.</summary>
    public static string OwnerOf(string name, Holder holder) =>
        holder.Application.Length > 0 ? holder.Application
        : holder.User.Length > 0 ? holder.User
        : name.StartsWith(Services, StringComparison.Ordinal) ? "/services"
        : name.StartsWith("elections/", StringComparison.Ordinal) ? "/elections"
        : name.StartsWith(Cluster, StringComparison.Ordinal) ? "/cluster"
        : "/locks";
}
