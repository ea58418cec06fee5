using System.Text.Json.Serialization;

namespace Coordination.WebConsole.Api;

/// <summary>
/// Reads the responses of the server. The code is generated, since the published program has no reflection for types that it trims.
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, NumberHandling = JsonNumberHandling.AllowReadingFromString)]
[JsonSerializable(typeof(ErrorBody))]
[JsonSerializable(typeof(RangeResponse))]
[JsonSerializable(typeof(TxnResponse))]
[JsonSerializable(typeof(DeleteRangeResponse))]
[JsonSerializable(typeof(WatchLine))]
[JsonSerializable(typeof(StatusResponse))]
[JsonSerializable(typeof(NodeFigures))]
[JsonSerializable(typeof(MemberListResponse))]
[JsonSerializable(typeof(AlarmResponse))]
[JsonSerializable(typeof(LeaseListResponse))]
[JsonSerializable(typeof(LeaseTimeResponse))]
[JsonSerializable(typeof(AuthStatusResponse))]
[JsonSerializable(typeof(AuthenticateResponse))]
[JsonSerializable(typeof(UserListResponse))]
[JsonSerializable(typeof(UserResponse))]
[JsonSerializable(typeof(RoleListResponse))]
[JsonSerializable(typeof(RoleResponse))]
[JsonSerializable(typeof(ServiceList))]
[JsonSerializable(typeof(InstanceList))]
[JsonSerializable(typeof(QueueCount))]
[JsonSerializable(typeof(QueueList))]
[JsonSerializable(typeof(MessageLists))]
[JsonSerializable(typeof(Requeued))]
[JsonSerializable(typeof(ConfigHistory))]
[JsonSerializable(typeof(ExplainedRoute))]
[JsonSerializable(typeof(PartitionList))]
[JsonSerializable(typeof(AuditEntries))]
[JsonSerializable(typeof(UsageList))]
[JsonSerializable(typeof(FolderPage))]
[JsonSerializable(typeof(KeyParts))]
[JsonSerializable(typeof(Revisions))]
[JsonSerializable(typeof(System.Text.Json.JsonElement))]
internal sealed partial class ApiJson : JsonSerializerContext;
