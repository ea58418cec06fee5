using System.Text.Json.Serialization;

namespace Coordination.WebConsole.Api;

/// <summary>
/// Reads the responses of the server. The code is generated, since the published program has no reflection for types that it trims.
/// The build generates a class for each message of the .proto files that is listed here (see <c>Generator/GenerateMessages.cs</c>).
/// </summary>
[JsonSourceGenerationOptions(
    PropertyNamingPolicy = JsonKnownNamingPolicy.SnakeCaseLower, NumberHandling = JsonNumberHandling.AllowReadingFromString)]
[JsonSerializable(typeof(ErrorBody))]
[JsonSerializable(typeof(RangeResponse))]
[JsonSerializable(typeof(TxnResponse))]
[JsonSerializable(typeof(DeleteRangeResponse))]
[JsonSerializable(typeof(WatchResponse))]
[JsonSerializable(typeof(WatchLine))]
[JsonSerializable(typeof(StatusResponse))]
[JsonSerializable(typeof(NodeFigures))]
[JsonSerializable(typeof(MemberListResponse))]
[JsonSerializable(typeof(AlarmResponse))]
[JsonSerializable(typeof(LeaseGrantResponse))]
[JsonSerializable(typeof(LeaseLeasesResponse))]
[JsonSerializable(typeof(LeaseTimeToLiveResponse))]
[JsonSerializable(typeof(AuthStatusResponse))]
[JsonSerializable(typeof(AuthenticateResponse))]
[JsonSerializable(typeof(AuthUserListResponse))]
[JsonSerializable(typeof(AuthUserGetResponse))]
[JsonSerializable(typeof(AuthRoleListResponse))]
[JsonSerializable(typeof(AuthRoleGetResponse))]
[JsonSerializable(typeof(ListNamesResponse))]
[JsonSerializable(typeof(QueryResponse))]
[JsonSerializable(typeof(CountResponse))]
[JsonSerializable(typeof(ListQueuesResponse))]
[JsonSerializable(typeof(ListMessagesResponse))]
[JsonSerializable(typeof(RequeueAllResponse))]
[JsonSerializable(typeof(GetHistoryResponse))]
[JsonSerializable(typeof(ExplainRouteResponse))]
[JsonSerializable(typeof(ListPartitionsResponse))]
[JsonSerializable(typeof(ListEntriesResponse))]
[JsonSerializable(typeof(ListUsageResponse))]
[JsonSerializable(typeof(GetTimelineResponse))]
[JsonSerializable(typeof(ListTimelinesResponse))]
[JsonSerializable(typeof(ListFolderResponse))]
[JsonSerializable(typeof(ListPartsResponse))]
[JsonSerializable(typeof(GetRevisionsResponse))]
[JsonSerializable(typeof(System.Text.Json.JsonElement))]
internal sealed partial class ApiJson : JsonSerializerContext;
