using System.Net;
using System.Text;
using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Tests the HTTP fallback with a scripted member, for responses that a real one does not give on demand.</summary>
[Trait("Tier", "System")]
public sealed class RenewalTests : IDisposable
{
    private const int TrustedMilliseconds = 8100;
    private const int DelayMilliseconds = 500;
    private const string Watch = "wait=5.000s";
    private const string Holder = """{"holder":{"lease_id":"1","fencing_token":"7","key":"locks/a/1","value":""}}""";

    private readonly HttpListener _member = new();

    public void Dispose() => _member.Close();

    [Theory]
    [InlineData(Language.Node)]
    [InlineData(Language.Python)]
    public async Task The_deadline_counts_from_the_sending_and_a_missing_route_is_no_loss(Language language)
    {
        await using var worker = await StartAsync(language, Listen(_member));
        var id = await HoldAsync(worker, ttl: "9s");

        // A member of an earlier release, and a load balancer.
        Respond(await NextAsync("/renew"), 404, """{"code":5,"message":"there is no POST /v1/sessions/1/renew"}""");
        Respond(await NextAsync("/renew"), 404, "<html>Not Found</html>");
        var renewal = await NextAsync("/renew");
        var sent = await worker.GetRemainingAsync(id);
        await Eventually.Holds(async () => await worker.GetRemainingAsync(id) <= sent - DelayMilliseconds);
        Respond(renewal, 200, """{"lease_id":"1","ttl":"9s"}""");

        var renewed = await Eventually.Returns(() => worker.GetRemainingAsync(id), remaining => remaining == 0 || remaining > sent);

        // One clock has steps of 10 ms.
        Assert.InRange(renewed, sent, TrustedMilliseconds - DelayMilliseconds + 20);
    }

    /// <summary>The session is too long to reach its deadline during the test.</summary>
    [Theory]
    [InlineData(Language.Node, 401)]
    [InlineData(Language.Node, 403)]
    [InlineData(Language.Python, 401)]
    [InlineData(Language.Python, 403)]
    public async Task A_definite_refusal_is_a_loss_but_an_outdated_sign_in_is_not(Language language, int status)
    {
        await using var worker = await StartAsync(language, Listen(_member));
        var id = await HoldAsync(worker, ttl: "3600s");
        Respond(await NextAsync(Watch), 401, """{"code":16,"message":"etcdserver: invalid auth token"}""");
        Respond(await NextAsync(Watch), 200, Holder);
        Respond(await NextAsync(Watch), 401, """{"code":16,"message":"etcdserver: invalid auth token"}""");
        var watch = await NextAsync(Watch);
        Assert.True(await worker.GetRemainingAsync(id) > 0);

        Respond(watch, status, """{"message":"refused"}""");

        await worker.DoAsync("lost", id);
    }

    [Theory]
    [InlineData(Language.Node)]
    [InlineData(Language.Python)]
    public async Task A_long_poll_leaves_a_member_that_fails_its_probe(Language language)
    {
        using var second = new HttpListener();
        await using var worker = await StartAsync(language, Listen(_member), Listen(second));
        var holding = worker.HoldAsync("a");
        Respond(await NextAsync("/sessions"), 200, """{"lease_id":"1","ttl":"3600s"}""");
        Respond(await NextAsync("/acquire"), 409, """{"message":"held"}""");

        // The acquisition and then the watch get no response. Without a probe, each would stay at its member until its timeout.
        Respond(await NextAsync("/locks/a"), 503, """{"message":"no leader"}""");
        Respond(await NextAsync("/acquire", second), 200, Holder);
        Respond(await NextAsync("/range", second), 200, "{}");
        var (id, _) = await holding;
        Respond(await NextAsync("/locks/a", second), 503, """{"message":"no leader"}""");
        Respond(await NextAsync(Watch), 200, "{}");

        await worker.DoAsync("lost", id);
    }

    private static string Listen(HttpListener member)
    {
        var url = $"http://127.0.0.1:{ReservedPorts.Next()}/";
        member.Prefixes.Add(url);
        member.Start();
        return url;
    }

    private static async Task<Worker> StartAsync(Language language, params string[] urls)
    {
        await ClientPackages.PrepareAsync();
        return new Worker(language, new WorkerSettings(urls, AttemptTimeout: 30));
    }

    private static void Respond(HttpListenerResponse response, int status, string body)
    {
        response.StatusCode = status;
        response.KeepAlive = false;
        response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
    }

    private async Task<string> HoldAsync(Worker worker, string ttl)
    {
        var holding = worker.HoldAsync("a");
        Respond(await NextAsync("/sessions"), 200, $$"""{"lease_id":"1","ttl":"{{ttl}}"}""");
        Respond(await NextAsync("/acquire"), 200, Holder);
        Respond(await NextAsync("/range"), 200, "{}");
        return (await holding).Id;
    }

    /// <summary>Returns the next request whose URL has an ending. The member has no sessions and no delay marker.</summary>
    private async Task<HttpListenerResponse> NextAsync(string ending, HttpListener? member = null)
    {
        while (true)
        {
            var call = await (member ?? _member).GetContextAsync()
                .WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
            if (call.Request.RawUrl!.EndsWith(ending, StringComparison.Ordinal))
            {
                return call.Response;
            }

            if (call.Request.RawUrl is "/v1/attach" or "/v3/kv/range")
            {
                Respond(call.Response, call.Request.RawUrl == "/v1/attach" ? 404 : 200, "{}");
            }
            else if (call.Request.RawUrl == "/v1/locks/a")
            {
                Respond(call.Response, 200, Holder);
            }
        }
    }
}
