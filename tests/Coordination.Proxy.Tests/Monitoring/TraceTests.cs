using System.Collections.Concurrent;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Monitoring;

/// <summary>
/// Tests traces with the proxy as a process, because trace listeners are process-wide and other tests run proxies in this process.
/// </summary>
[Trait("Tier", "System")]
public sealed class TraceTests(TracedProxy shared) : IClassFixture<TracedProxy>
{
    private const string Sender = "b7ad6b7169203331";

    /// <summary>A trace id for each test, because tests share the collector.</summary>
    private readonly string _trace = Convert.ToHexStringLower(Guid.NewGuid().ToByteArray());

    private readonly ConcurrentQueue<IHeaderDictionary> _received = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    /// <summary>Gets the trace headers of a client that records its trace.</summary>
    private (string Name, string Value)[] Headers =>
    [
        ("traceparent", $"00-{_trace}-{Sender}-01"), ("tracestate", "vendor=a:1,other=b"), ("baggage", "user=a%20b;secret=no, tenant=7"),
    ];

    private ServiceRegistry Registry => new(shared.Store.Client.Root);

    [Fact]
    public async Task The_span_of_the_proxy_connects_the_client_with_the_instance()
    {
        await using var backend = await Backend.StartAsync("traced-1", Keep);
        await using var registration = await Registry.RegisterAsync(backend.Of("traced"), cancellationToken: Token);
        await shared.Proxy.UntilUsed("traced", 1);

        await Get(shared.Proxy.Url, "/traced/some/thing?secret=1", Headers);
        var spans = await SpansOf(_trace, 2, shared.Collector);
        var request = spans.Single(span => span.IsServer);
        var attempt = spans.Single(span => !span.IsServer);

        Assert.Equal(("coordination-proxy", "GET /traced/{**rest}", Sender), (request.Program, request.Name, request.Parent));
        Assert.Equal(
            ("GET", "/traced/some/thing", "/traced/{**rest}", "200"),
            (request["http.request.method"], request["url.path"], request["http.route"], request["http.response.status_code"]));
        Assert.Equal(("traced", "traced-1"), (request["coordination.service"], request["coordination.instance"]));
        Assert.Equal((request.Id, "GET", "traced"), (attempt.Parent, attempt.Name, attempt["peer.service"]));
        Assert.Equal(("127.0.0.1", $"{backend.Port}", "200"),
            (attempt["server.address"], attempt["server.port"], attempt["http.response.status_code"]));
        Assert.Equal($"http://{backend.HostText}/some/thing", attempt["url.full"]);

        Assert.True(_received.TryDequeue(out var received));
        Assert.Equal($"00-{_trace}-{attempt.Id}-01", received.TraceParent);
        Assert.Equal((Headers[1].Value, Headers[2].Value), (received.TraceState.ToString(), received.Baggage.ToString()));
    }

    [Theory]
    [InlineData("aborts", null)]
    [InlineData("waits", "50ms")]
    public async Task Each_attempt_has_its_own_span(string first, string? hedge)
    {
        var requests = 0;
        Task Answer(HttpContext context)
        {
            if (Interlocked.Increment(ref requests) > 1)
            {
                return Keep(context);
            }

            if (hedge is not null)
            {
                return Backend.NeverRespond(context);
            }

            context.Abort();
            return Task.CompletedTask;
        }

        await using var one = await Backend.StartAsync($"{first}-1", Answer);
        await using var two = await Backend.StartAsync($"{first}-2", Answer);
        (string, string)[] metadata = hedge is null ? [] : [("proxy.hedge", hedge)];
        await using var registered = await Registry.RegisterAsync(one.Of(first, metadata), cancellationToken: Token);
        await using var alsoRegistered = await Registry.RegisterAsync(two.Of(first, metadata), cancellationToken: Token);
        await shared.Proxy.UntilUsed(first, 2);

        await Get(shared.Proxy.Url, $"/{first}/", Headers);
        var spans = await SpansOf(_trace, 3, shared.Collector);
        var request = spans.Single(span => span.IsServer);
        var failed = spans.Single(span => span.IsFailed);
        var good = spans.Single(span => !span.IsServer && !span.IsFailed);

        Assert.Equal((request.Id, request.Id), (failed.Parent, good.Parent));
        Assert.Equal(
            new HashSet<string> { $"{one.Port}", $"{two.Port}" }, new HashSet<string> { failed["server.port"], good["server.port"] });
        Assert.NotEmpty(failed["error.type"]);
        Assert.Equal($"00-{_trace}-{good.Id}-01", Assert.Single(_received).TraceParent);
    }

    [Fact]
    public async Task A_copy_has_its_own_span()
    {
        await using var backend = await Backend.StartAsync("copied-1");
        await using var shadow = await Backend.StartAsync("shadow-1", Keep);
        await using var registration = await Registry.RegisterAsync(
            backend.Of("copied", ("proxy.mirror", "shadow")), cancellationToken: Token);
        await using var shadowed = await Registry.RegisterAsync(shadow.Of("shadow"), cancellationToken: Token);
        await shared.Proxy.UntilUsed("shadow", 1);
        await shared.Proxy.UntilUsed("copied", 1);

        await Get(shared.Proxy.Url, "/copied/", Headers);
        var spans = await SpansOf(_trace, 3, shared.Collector);
        var request = spans.Single(span => span.IsServer);
        var copy = spans.Single(span => span["coordination.mirror"].Length > 0);

        Assert.Equal((request.Id, "shadow"), (copy.Parent, copy["peer.service"]));
        Assert.Equal($"00-{_trace}-{copy.Id}-01", Assert.Single(_received).TraceParent);
    }

    [Fact]
    public async Task The_trace_share_applies_if_the_sender_has_not_decided()
    {
        await using var collector = await TraceCollector.StartAsync();
        await using var backend = await Backend.StartAsync("shared-1", Keep);
        await using var registration = await Registry.RegisterAsync(backend.Of("shared"), cancellationToken: Token);
        await using var proxy = await shared.StartAsync(null, "--traces", collector.Url, "--trace-share", "0%");

        await Get(proxy.Url, "/shared/");
        await Get(proxy.Url, "/shared/", Headers);
        await SpansOf(_trace, 2, collector);

        // Flag 01 means sampled. Flag 02 marks a random trace id, and is set when the proxy starts the trace.
        Assert.Equal(["02", "01"], _received.Select(headers => headers.TraceParent.ToString()[^2..]));
        Assert.All(collector.Spans, span => Assert.Equal(_trace, span.Trace));
    }

    [Fact]
    public async Task Without_a_collector_trace_headers_are_unchanged_and_the_access_log_has_the_trace_id()
    {
        await using var backend = await Backend.StartAsync("passed-1", Keep);
        await using var registration = await Registry.RegisterAsync(backend.Of("passed"), cancellationToken: Token);
        await using var proxy = await shared.StartAsync(null, "--access-log", "true");

        await Get(proxy.Url, "/passed/", Headers);
        await Get(proxy.Url, "/passed/");

        Assert.Equal(
            [.. Headers.Select(header => header.Value), string.Empty, string.Empty, string.Empty],
            _received.SelectMany(headers => Headers.Select(header => headers[header.Name].ToString())));
        await Eventually.Holds(
            () => proxy.Output.Contains($"instance passed-1 trace {_trace} client 127.0.0.1", StringComparison.Ordinal),
            () => proxy.Output);
    }

    private Task Keep(HttpContext context)
    {
        _received.Enqueue(new HeaderDictionary(context.Request.Headers.ToDictionary(StringComparer.OrdinalIgnoreCase)));
        return Task.CompletedTask;
    }

    private static async Task Get(Uri url, string path, params (string Name, string Value)[] headers)
    {
        using var client = new HttpClient();
        using var request = new HttpRequestMessage(HttpMethod.Get, new Uri(url, path));
        foreach (var (name, value) in headers)
        {
            request.Headers.TryAddWithoutValidation(name, value);
        }

        using var response = await client.SendAsync(request, Token);
        response.EnsureSuccessStatusCode();
    }

    /// <summary>Waits until a trace has the expected number of spans, and returns them.</summary>
    private static async Task<IReadOnlyList<TracedSpan>> SpansOf(string trace, int count, TraceCollector collector)
    {
        IReadOnlyList<TracedSpan> Find() => [.. collector.Spans.Where(span => span.Trace == trace)];
        await Eventually.Holds(() => Find().Count >= count);
        return Find();
    }
}
