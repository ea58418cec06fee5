namespace Coordination.Consul;

/// <summary>The routes <c>session</c>.</summary>
internal sealed class SessionRoutes(SessionStore sessions, string node)
{
    public Route[] All =>
    [
        Route.Put("session/create", CreateAsync), Route.Put("session/renew/", RenewAsync).AsRenewal(),
        Route.Put("session/destroy/", DestroyAsync),
        Route.Get("session/info/", GetAsync), Route.Get("session/list", request => ListAsync(request, null)),
        Route.Get("session/node/", request => ListAsync(request, request.RequireName("node name"))),
    ];

    private async Task<Reply> CreateAsync(ConsulRequest request)
    {
        var session = Session.Read(await request.ReadFieldsAsync(), node);
        return Reply.Of(new JsonObject { ["ID"] = await SessionStore.CreateAsync(request.Client, session, request.Aborted) });
    }

    private static async Task<Reply> RenewAsync(ConsulRequest request) =>
        await SessionStore.RenewAsync(request.Client, request.RequireName("session"), request.Aborted) is { } info
            ? Reply.Of(Json.List(EntriesOf([info])))
            : throw ConsulException.NotFound($"Session id '{request.Name}' not found");

    private async Task<Reply> DestroyAsync(ConsulRequest request)
    {
        await sessions.DestroyAsync(request.Client, request.RequireName("session"), request.Aborted);
        return Reply.Of(true);
    }

    private Task<Reply> GetAsync(ConsulRequest request)
    {
        var timer = SessionLayout.TimerOf(request.RequireName("session"));
        return sessions.Copy.QueryAsync(
            request, KeyRange.Of(timer),
            keys => Reply.Of(Json.List(EntriesOf([keys.Find(timer) is null ? null : keys.Find(SessionLayout.InfoOf(request.Name))]))));
    }

    private Task<Reply> ListAsync(ConsulRequest request, string? onNode) => sessions.Copy.QueryAsync(
        request, KeyRange.Prefix(SessionLayout.TimerOf("")),
        keys => Reply.Of(Json.List(
            EntriesOf(SessionStore.List(keys, areValid: true)).Where(entry => onNode is null || (string?)entry["Node"] == onNode))));

    private static IEnumerable<JsonObject> EntriesOf(IEnumerable<KeyValue?> infos) =>
        infos.OfType<KeyValue>().Select(Session.FindJson).OfType<JsonObject>();
}
