using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Access;

[Collection(nameof(GuardedSite))]
public sealed class ForwardTests(GuardedSite site)
{
    [Fact]
    public async Task An_admitted_request_gets_the_listed_headers_although_an_instance_of_the_authentication_service_is_down()
    {
        for (var i = 0; i < 10; i++)
        {
            var reply = await site.Send(
                "POST", "/portal/x", new StringContent("body"), "Cookie: session=200", "X-Groups: forged", "Authorization: forged");

            Assert.Equal((200, "session=renewed"), (reply.Status, reply["Set-Cookie"]));
            Assert.Contains("X-User: ada\n", reply.Body, StringComparison.Ordinal);
            Assert.Contains("Content-Length: 4\n", reply.Body, StringComparison.Ordinal);
            Assert.DoesNotMatch("forged|X-Unlisted", reply.Body);
        }
    }

    [Theory]
    [InlineData("/portal")]
    [InlineData("/by-url")]
    public async Task The_service_learns_the_real_request_and_the_client_gets_its_refusal(string route)
    {
        var reply = await site.Send(
            "POST", $"{route}/public/../%61dmin?a=%20", new StringContent("body"), "Host: wiki.test", "Authorization: Basic YTpi",
            "X-Forwarded-For: 10.1.2.3", "X-Forwarded-Uri: /forged", "X_Forwarded_Method: forged", "X-Original-URI: forged",
            "X-Real-IP: forged", "X-User: forged");

        Assert.Equal((302, "https://login.test/", "session=renewed | other=1"), (reply.Status, reply["Location"], reply["Set-Cookie"]));
        Assert.Superset(
            new HashSet<string>
            {
                "/verify", "X-Forwarded-Method: POST", "X-Forwarded-Proto: http", "X-Forwarded-Host: wiki.test",
                "X-Forwarded-For: 10.1.2.3", $"X-Forwarded-Uri: {route}/admin?a=%20", "Authorization: Basic YTpi",
            },
            reply.Body.Split('\n').ToHashSet());
        Assert.DoesNotMatch("forged|Content-Length", reply.Body);
    }

    [Theory]
    [InlineData("X-HTTP-Method-Override", true)]
    [InlineData("X-Replaced-Path", false)]
    public async Task The_service_and_the_instance_get_a_method_override_but_no_replaced_path(string name, bool arrives)
    {
        var refused = await site.Get("/portal/x", $"{name}: forged");
        var admitted = await site.Get("/portal/x", $"{name}: forged", "Cookie: session=200");

        Assert.Equal((302, 200), (refused.Status, admitted.Status));
        Assert.All([refused.Body, admitted.Body], body => Assert.Equal(arrives, body.Contains("forged", StringComparison.Ordinal)));
    }

    [Fact]
    public async Task The_service_gets_the_method_in_upper_case()
    {
        // HttpClient would correct the method.
        var (address, token) = (site.Proxy.Client.BaseAddress!, TestContext.Current.CancellationToken);
        using var client = new TcpClient();
        await client.ConnectAsync(address.Host, address.Port, token);
        await client.GetStream().WriteAsync("delete /portal/x HTTP/1.1\r\nHost: wiki.test\r\nConnection: close\r\n\r\n"u8.ToArray(), token);
        using var reader = new StreamReader(client.GetStream());

        Assert.Contains("X-Forwarded-Method: DELETE", await reader.ReadToEndAsync(token), StringComparison.Ordinal);
    }

    [Fact]
    public void A_rollout_counts_a_redirect_as_a_refusal_only_for_checks()
    {
        Assert.Equal(CallOutcome.ClientError, AuthenticationInstances.OutcomeOf(302));
        Assert.Equal(CallOutcome.Success, AuthenticationInstances.OutcomeOf(204));
        Assert.Equal(CallOutcome.ServerError, AuthenticationInstances.OutcomeOf(500));
        Assert.Equal(CallOutcome.Success, CallOutcomes.OfStatus(302));
    }

    [Fact]
    public async Task The_service_gets_the_host_and_the_prefix_as_they_were_matched()
    {
        var reply = await site.Get("/PORTAL/Admin", "Host: Wiki.test.:8080");

        Assert.Superset(
            new HashSet<string> { "X-Forwarded-Host: wiki.test:8080", "X-Forwarded-Uri: /portal/Admin" },
            reply.Body.Split('\n').ToHashSet());
    }

    [Theory]
    [InlineData("/portal/%256Fpen/x", "/portal/%256Fpen/x")]
    [InlineData("/portal/%61%2fb%252Fc/%62", "/portal/a%2Fb%252Fc/b")]
    public async Task The_service_gets_a_path_that_decodes_like_that_of_the_instance(string sent, string expected) =>
        Assert.Contains($"X-Forwarded-Uri: {expected}", (await site.Get(sent)).Body.Split('\n'));

    [Theory]
    [InlineData("/portal//admin/x")]
    [InlineData("/portal/%2Fadmin/x")]
    [InlineData("/portal/admin%5Cx")]
    [InlineData("/portal/admin;a/x")]
    [InlineData("/portal/admin;a%2Fb/x")]
    [InlineData("/portal/admin./x")]
    [InlineData("/portal/%2561dmin/x")]
    [InlineData("/portal//host/admin/x")]
    public async Task An_ambiguous_path_is_admitted_only_if_its_other_spellings_are(string path)
    {
        Assert.Equal(403, (await site.Get(path, "Cookie: session=200; refused=/portal/admin/x")).Status);
        Assert.Equal(200, (await site.Get(path, "Cookie: session=200; refused=/portal/other")).Status);
    }

    [Fact]
    public async Task Only_the_cookies_of_the_instance_get_the_prefix_of_the_route() => Assert.Equal(
        "session=; Path=/ | a=1; Path=/portal",
        (await site.Get("/portal/x?h.Set-Cookie=a%3D1%3B%20Path%3D/", "Cookie: session=200; path=1"))["Set-Cookie"]);

    [Fact]
    public async Task A_refusal_without_a_body_stays_as_it_is_and_gRPC_clients_get_a_status()
    {
        var empty = await site.Get("/portal", "Cookie: session=401; body=none");
        var grpc = await site.Send("POST", "/portal", new StringContent("", null, "application/grpc"));

        Assert.Equal((401, "", ""), (empty.Status, empty.Body, empty["Proxy-Status"]));
        Assert.Equal("16", grpc["grpc-status"]);
    }

    [Theory]
    [InlineData("/portal", "session=500")]
    [InlineData("/portal", "session=403; body=huge")]
    [InlineData("/auth-down", "session=200")]
    [InlineData("/auth-unknown", "session=200")]
    [InlineData("/auth-slow", "session=200")]
    public async Task A_request_is_refused_if_the_service_fails(string path, string cookies)
    {
        var reply = await site.Get(path, $"Cookie: {cookies}");

        Assert.Equal((503, ""), (reply.Status, reply["Set-Cookie"]));
        Assert.Contains("the authentication service is not available", reply.Body, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Requests_beyond_the_limit_for_a_silent_service_are_refused_at_once_and_others_are_served()
    {
        // All places but one are taken without connections, which would make the test slow.
        var service = site.Proxy.Services.GetRequiredService<AuthenticationServices>().Get(new ForwardEntry { Url = site.Issuer.Name });
        Assert.All(Enumerable.Range(1, AuthenticationService.PendingMax - 1), _ => Assert.True(service.Places.TryEnter()));
        using var disconnect = new CancellationTokenSource();
        var url = new Uri("/auth-silent", UriKind.Relative);
        Task<HttpResponseMessage>[] both = [.. Enumerable.Range(0, 2).Select(_ => site.Proxy.Client.GetAsync(url, disconnect.Token))];

        using var refused = await await Task.WhenAny(both);

        Assert.Equal(HttpStatusCode.ServiceUnavailable, refused.StatusCode);
        Assert.Equal(200, (await site.Get("/portal", "Cookie: session=200")).Status);
        Assert.Equal(1, both.Count(request => !request.IsCompleted));

        // A client that disconnects frees its place.
        await disconnect.CancelAsync();
        while ((await site.Get("/by-url", "Cookie: session=200")).Status != 200)
        {
            TestContext.Current.CancellationToken.ThrowIfCancellationRequested();
        }

        Enumerable.Range(1, AuthenticationService.PendingMax - 1).ToList().ForEach(_ => service.Places.Leave());
    }
}
