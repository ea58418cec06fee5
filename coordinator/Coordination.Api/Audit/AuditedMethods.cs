using System.Collections.Frozen;
using Coordination.Protocol.Etcd;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Coordination.Api.Audit;

/// <summary>Describes calls for the audit log.</summary>
internal static class AuditedMethods
{
    /// <summary>Callers without a user choose some of the names, and must not be able to fill the log.</summary>
    private const int TextLengthMax = 1024;

    /// <summary>The services whose methods change data or the cluster. Recipes use them, so their own methods need no entries.</summary>
    private static readonly string[] Services =
    [
        "/etcdserverpb.KV/", "/etcdserverpb.Lease/", "/etcdserverpb.Cluster/", "/etcdserverpb.Maintenance/", "/etcdserverpb.Auth/",
        "/coordination.v1.Partitions/", "/coordination.v1.Trust/",
    ];

    /// <summary>Their methods that change nothing worth an entry. Methods that are added later get entries.</summary>
    private static readonly FrozenSet<string> Others = new[]
    {
        "Range", "RangeStream", "LeaseGrant", "LeaseKeepAlive", "LeaseTimeToLive", "LeaseLeases", "MemberList", "Status", "Hash", "HashKV",
        "AuthStatus", "UserGet", "UserList", "RoleGet", "RoleList", "ListPartitions", "CheckPartition", "GetSelfCompaction",
        "ListRoutes", "ListJoinTokens", "GetAuthority", "ListSettings",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>The fields that say what a request is about. Only these are logged, so passwords and values never are.</summary>
    private static readonly FrozenSet<string> SubjectFields = new[]
    {
        "name", "user", "role", "id", "ID", "action", "alarm", "memberID", "targetID", "partition_id", "member_id", "from_member_id",
        "to_member_id", "prefix",
    }.ToFrozenSet(StringComparer.Ordinal);

    /// <summary>Returns whether a successful call of a method is a change.</summary>
    public static bool IsChange(string method, object? request) =>
        Array.Exists(Services, service => method.StartsWith(service, StringComparison.Ordinal))
        && !Others.Contains(method[(method.LastIndexOf('/') + 1)..])
        && request is not AlarmRequest { Action: AlarmRequest.Types.AlarmAction.Get };

    /// <summary>Returns what a request is about besides keys, by the names of its fields.</summary>
    public static Dictionary<string, string> SubjectOf(object? request)
    {
        var subject = new Dictionary<string, string>(StringComparer.Ordinal);
        if (request is not IMessage message)
        {
            return subject;
        }

        foreach (var field in message.Descriptor.Fields.InDeclarationOrder())
        {
            if (SubjectFields.Contains(field.Name) && !field.IsRepeated && field.FieldType != FieldType.Message)
            {
                var value = field.Accessor.GetValue(message);
                var text = value is ByteString bytes
                    ? AuditedKeys.TextOf(bytes)
                    : Convert.ToString(value, System.Globalization.CultureInfo.InvariantCulture) ?? string.Empty;
                subject[field.Name] = value is string { Length: > TextLengthMax } ? $"{text.AsSpan(0, TextLengthMax)}..." : text;
            }
        }

        return subject;
    }
}
