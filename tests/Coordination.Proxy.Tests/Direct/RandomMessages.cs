namespace Coordination.Proxy.Tests.Direct;

/// <summary>Creates requests and responses from a seed, as Latin-1. Most are usual, and the others have one or two odd parts.</summary>
internal sealed class RandomMessages(int seed)
{
    private const string End = "\r\n";

    private readonly Random _random = new(seed);

    /// <summary>Gets the number of seeds of a property. PROXY_SEEDS sets it for a longer run.</summary>
    public static int Seeds { get; } = int.TryParse(Environment.GetEnvironmentVariable("PROXY_SEEDS"), out var seeds) ? seeds : 400;

    public bool OneIn(int count) => _random.Next(count) == 0;

    public T Any<T>(params T[] choices) => choices[_random.Next(choices.Length)];

    /// <summary>Returns a request for the path of a service.</summary>
    public string Request(string service)
    {
        var method = OneIn(20) ? Any("get", "TRACE", "PURGE") : Any("GET", "GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS");
        var path = Repeat(3, () => "/" + (OneIn(12)
            ? Any("..", ".", "%2e", "a%2Fb", "%41", "%", "a\\b", "a|b", "{x}", "%0d%0a", "a#b", "\"")
            : Any("a", "", "B.c", "...", ".a", "a;b=c", "~!$&'()*+,=:@", service)));
        var query = OneIn(2) ? string.Empty : "?" + Repeat(3, () => OneIn(12)
            ? Any("#", "|", "\"", "\\", "<", "\u00e9")
            : Any("a=b", "&", "%7e", "%2F", "%", "%zz", "+", "?", "/../", "[]", "%0d%0a"));
        var headers = Repeat(6, () => RequestHeader() + End);
        var content = Content();
        var body = Any(0, 0, 0, 0, 1, 1, 1, 2, 3) switch
        {
            0 => End,
            1 => $"Content-Length: {content.Length}{End}{End}{content}",
            2 => $"{Any("", $"Content-Length: 3{End}")}Transfer-Encoding: chunked{End}{End}{Chunks(content, isOdd: false)}{End}",
            _ => $"{Any("", $"Expect: 100-continue{End}")}content-length: 00{content.Length}{End}{End}{content}",
        };
        var host = Any("shop.example", "shop.example:8080", "[::1]:80", "SHOP", "xn--bcher-kva.example");
        var start = OneIn(20) ? $"http://{host}" : string.Empty;
        return $"{method} {start}/{(OneIn(8) ? service.ToUpperInvariant() : service)}{path}{query} HTTP/1.{(OneIn(10) ? 0 : 1)}{End}"
            + $"Host: {host}{End}{headers}{body}";
    }

    /// <summary>Returns a response. It can be invalid or incomplete.</summary>
    public string Response()
    {
        var interim = OneIn(8) ? Any($"HTTP/1.1 100 Continue{End}{End}", $"HTTP/1.1 103 Early Hints{End}Link: </a>{End}{End}") : "";
        var status = OneIn(10)
            ? Any(
                "HTTP/1.0 200 OK", "HTTP/1.2 200 OK", "HTTP/2.0 200 OK", "HTTP/1.1 200", "HTTP/1.1 200 ", "HTTP/1.1 2000 OK", "HTTP/1.1 20",
                "HTTP/1.1  200 OK", "http/1.1 200 OK", "HTTP/1.1 +20 OK", "HTTP/1.1 200 a\rb", "HTTP/1.1 200 \u00e9", "", "-ERR no",
                "HTTP/1.1 205 Reset Content", "HTTP/1.1 999 Nine")
            : "HTTP/1.1 " + Any("200 OK", "200 OK", "200 Fine", "201 Created", "204 No Content", "304 Not Modified", "404 Gone", "500 X");
        var end = OneIn(12) ? "\n" : End;
        var content = Content();
        var chunked = $"{Any("Transfer-Encoding: chunked", "transfer-encoding: Chunked", "Transfer-Encoding: identity, chunked")}{end}{end}"
            + Chunks(content, OneIn(6)) + Repeat(2, () => Any("X-Sum: 1", "X-Sum: \u00e9", "Set-Cookie: a", "TE: x") + End) + End;
        var body = Any(0, 0, 0, 0, 1, 1, 1, 1, 2, 3, 4) switch
        {
            0 => $"Content-Length: {content.Length}{end}{end}{content}",
            1 => chunked,
            2 => $"{end}{content}",
            3 => $"Content-Length: {Any(0, 3, content.Length)}{end}{chunked}",
            _ => Any("Content-Length: ", $"Transfer-Encoding: identity{end}Content-Length: ", $"Content-Length: 2{end}Content-Length: ")
                + $"{Any("2", "02", "+2", "-2", "2, 2", "2x", "0x2", "", "2 ", "99999999999999999999")}{end}{end}ok",
        };
        var whole = $"{interim}{status}{end}{Repeat(5, () => ResponseHeader() + end)}{body}";
        return OneIn(8) ? whole[.._random.Next(whole.Length)] : OneIn(12) ? whole + ScriptedInstance.Ok : whole;
    }

    private string RequestHeader() => OneIn(10)
        ? Any(
            "Connection: x-a", "Connection: keep-alive, X-Forwarded-For", "X-A: \u00e9", "X-A:", "X-A: a\tb", "X-A: \u007f", "X(A): 1",
            "TE: trailers", "Upgrade: h2c", $"X-Long: {new string('x', DirectRequest.LengthMax)}", "X-Forwarded-For:")
        : Any(
            "Accept: */*", "accept-encoding: gzip,  br", "User-Agent: a/1 (b; c)", "Cookie: a=1; b=2", "X-A: 1", "x_b:  two words ",
            "Authorization: Bearer a", "Proxy-Authorization: Basic a", "Connection: close", "Connection: Keep-Alive", "Keep-Alive: 5",
            "Content-Type: application/json", "Upgrade-Insecure-Requests: 1", "Forwarded: for=a", "X-Forwarded-For: 192.0.2.1",
            "x-forwarded-proto: https", "X-Forwarded-Host: outer", "X-Forwarded-Prefix: /outer", "If-Modified-Since: never",
            "traceparent: 00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01", "Range: bytes=1-", "Trailer: X-Sum");

    private string ResponseHeader() => OneIn(12)
        ? Any(
            "X-A : 1", "X-A\t: 1", "X A: 1", ": 1", "No colon", "X-A:", "X-A: a\rb", "X-A: a\0b", "X-A: \u0001", "X-\u00e9: 1",
            $"X-A: a{End} b", $"X-A: a{End}\tb: c", $"X-Long: {new string('x', Any(5_000, HeaderFields.LengthMax))}")
        : Any(
            "Content-Type: text/plain;  charset=x", "Set-Cookie: a=1", "Set-Cookie: b=2", "x-a:1", "X-B: \t two words \t", "Server: a/1",
            "Location: /\u00c3\u00a9", "X-C: \u00e9", "Connection: close", "Connection: keep-alive", "Keep-Alive: timeout=5",
            "Alt-Svc: clear", "Upgrade: h2c", "Proxy-Authenticate: Basic", "Host: a", "Expect: a", "X-Forwarded-For: a", "ETag: W/a");

    private string Chunks(string content, bool isOdd)
    {
        var chunks = content.Chunk(Math.Max(1, content.Length / _random.Next(1, 5))).Select(chunk => isOdd && OneIn(2)
            ? Any(
                $"{chunk.Length:X20}{End}", $"{chunk.Length:x} ;a=b{End}", $"{chunk.Length:x} a{End}", $" {chunk.Length:x}{End}",
                $"0x{chunk.Length:x}{End}", $"-1{End}", $"ffffffffffffffff{End}", End, $"{chunk.Length + 3:x}{End}")
                + new string(chunk) + End
            : $"{chunk.Length:x}{End}{new string(chunk)}{End}");
        return $"{string.Concat(chunks)}0{End}";
    }

    /// <summary>Returns content that would be noticed if it were taken for syntax.</summary>
    private string Content() => OneIn(12)
        ? string.Concat(Enumerable.Range(0, Any(1_000, 4_000, 30_000)).Select(static number => $"{number},"))
        : Repeat(4, () => Any("text", "\0\u00ff", $"0{End}{End}", $"GET /other HTTP/1.1{End}Host: a{End}{End}", ScriptedInstance.Ok));

    private string Repeat(int countMax, Func<string> create) =>
        string.Concat(Enumerable.Range(0, _random.Next(countMax + 1)).Select(_ => create()));
}
