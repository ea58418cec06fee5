using System.Net;
using System.Text;
using Coordination.Processes.Languages;

namespace Coordination.Recipes.Tests.Languages;

/// <summary>Tests the HTTP clients with a scripted member, for responses that a real one does not give on demand.</summary>
[Trait("Tier", "System")]
public sealed class RenewalTests
{
    private const int TrustedMilliseconds = 8100;
    private const int DelayMilliseconds = 500;

    [Theory]
    [InlineData(Language.Node)]
    [InlineData(Language.Python)]
    public async Task The_deadline_counts_from_the_sending_and_a_missing_route_is_no_loss(Language language)
    {
        await ClientPackages.PrepareAsync();
        var url = $"http://127.0.0.1:{ReservedPorts.Next()}/";
        using var member = new HttpListener { Prefixes = { url } };
        member.Start();
        await using var worker = new Worker(language, new WorkerSettings([url]));
        var holding = worker.HoldAsync("a");
        Respond(await NextAsync("/sessions"), 200, """{"lease_id":"1","ttl":"9s"}""");
        Respond(await NextAsync("/acquire"), 200, """{"holder":{"lease_id":"1","fencing_token":"7","key":"locks/a/1","value":""}}""");
        var (id, _) = await holding;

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

        // Long polls get no response.
        async Task<HttpListenerResponse> NextAsync(string path)
        {
            while (true)
            {
                var call = await member.GetContextAsync().WaitAsync(TimeSpan.FromMinutes(1), TestContext.Current.CancellationToken);
                if (call.Request.Url!.AbsolutePath.EndsWith(path, StringComparison.Ordinal))
                {
                    return call.Response;
                }
            }
        }
    }

    private static void Respond(HttpListenerResponse response, int status, string body)
    {
        response.StatusCode = status;
        response.KeepAlive = false;
        response.Close(Encoding.UTF8.GetBytes(body), willBlock: true);
    }
}
