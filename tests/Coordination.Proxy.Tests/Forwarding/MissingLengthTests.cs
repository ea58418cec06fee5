using System.Diagnostics;
using System.Text;
using Coordination.Proxy.Tests.EndToEnd;

namespace Coordination.Proxy.Tests.Forwarding;

public sealed class MissingLengthTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    [Theory]
    [InlineData("POST /old/a HTTP/1.0\r\nHost: x\r\nConnection: close\r\n\r\n", 200)]
    [InlineData("PUT /old/a HTTP/1.0\r\n\r\n", 200)]
    [InlineData("POST /old/a HTTP/1.0\r\nHost:| x\r\n\r\n", 200)]
    [InlineData("POST /old/a HTTP/1.0\r\nHost:| x\r\ncontent-length: 2\r\n\r\nab", 200)]
    [InlineData("POST /old/a HTTP/1.0\r\n\r\nGET /old/b HTTP/1.0\r\n\r\n", 200)]
    [InlineData("POST /old/a HTTP/1.0\r\nConnection: keep-alive\r\n\r\nGET /old/b HTTP/1.0\r\n\r\n", 400)]
    [InlineData("PO|ST /old/a HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n", 200)]
    public async Task A_request_in_HTTP_1_0_needs_no_length_if_it_ends_its_connection(string request, int status)
    {
        var token = TestContext.Current.CancellationToken;
        await shared.Store.Put("old", "1", shared.Registration);
        await shared.Proxy.UntilDestinations("old", 1);

        // The proxy waits a second for the rest of a head, so only a faster attempt counts.
        var (response, requests, _) = await Eventually.Returns(SendAsync, static attempt => attempt.IsPrompt);

        Assert.StartsWith($"HTTP/1.1 {status} ", response, StringComparison.Ordinal);
        Assert.Equal(status == 200 ? 1 : 0, requests);

        async Task<(string Response, long Requests, bool IsPrompt)> SendAsync()
        {
            var (before, time) = (shared.Backend.Requests, Stopwatch.StartNew());

            var parts = request.Split('|');
            using var connection = await RawHttp.Open(shared.Proxy.Client.BaseAddress!, parts[0]);
            if (parts is [_, var rest])
            {
                // The round trip of another request lets the proxy read the first part alone.
                Assert.Equal(404, await shared.Proxy.GetStatus("/"));
                await connection.GetStream().WriteAsync(Encoding.Latin1.GetBytes(rest), token);
            }

            using var reader = new StreamReader(connection.GetStream(), Encoding.Latin1);
            var text = await reader.ReadToEndAsync(token);
            return (text, shared.Backend.Requests - before, parts.Length == 1 || time.Elapsed < TimeSpan.FromSeconds(0.9));
        }
    }
}
