using System.Collections.Concurrent;
using System.Net.Http.Json;
using PuppeteerSharp;

[assembly: AssemblyFixture(typeof(Coordination.WebConsole.Tests.ConsoleServer))]

namespace Coordination.WebConsole.Tests;

/// <summary>One server and one browser for all tests. Each test uses other keys and names.</summary>
public sealed class ConsoleServer : IAsyncLifetime
{
    private const int AttemptsMax = 10;

    private static readonly HttpClient Http = new();

    private readonly ConcurrentBag<ConsolePage> _unused = [];
    private readonly SemaphoreSlim _creating = new(1);
    private CoordinatorNode? _node;
    private IBrowser? _browser;

    /// <summary>Gets the address of the server.</summary>
    public Uri Url => Node.ClientUrl;

    /// <summary>Gets a client of the server.</summary>
    public CoordinationClient Client { get; private set; } = null!;

    private static CancellationToken Cancelled => TestContext.Current.CancellationToken;

    private CoordinatorNode Node => _node ?? throw new InvalidOperationException("The server has not started.");

    private IBrowser Browser => _browser ?? throw new InvalidOperationException("The browser has not started.");

    /// <inheritdoc/>
    public async ValueTask InitializeAsync()
    {
        _node = await CoordinatorNode.StartEmbeddedAsync(null, null, Cancelled);
        Client = new CoordinationClient(_node.ClientUrl.ToString());
        var program = await DebianPackage.Require("chromium", "chromium", Cancelled);
        List<string> arguments =
        [
            "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking", "--disable-component-update",
            "--disable-sync", "--force-color-profile=srgb", "--hide-scrollbars",
        ];
        if (Environment.IsPrivilegedProcess)
        {
            // Chromium refuses to start as root with its sandbox.
            arguments.Add("--no-sandbox");
        }

        _browser = await Puppeteer.LaunchAsync(new LaunchOptions
        {
            ExecutablePath = program,
            Headless = true,
            Args = [.. arguments],
            Timeout = 120_000,
            ProtocolTimeout = 120_000,
        });
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_browser is not null)
        {
            await _browser.DisposeAsync();
        }

        if (_node is not null)
        {
            await Client.DisposeAsync();
            await _node.DisposeAsync();
        }

        _creating.Dispose();
    }

    /// <summary>Opens a page of the console. Pages of the common server can continue in the tab of an earlier test.</summary>
    /// <param name="path">The path below <c>/ui/</c>.</param>
    /// <param name="server">The server; null for the common one.</param>
    public async Task<ConsolePage> OpenAsync(string path, Uri? server = null)
    {
        if (server is null && _unused.TryTake(out var open))
        {
            await open.FollowAsync(path);
            return open;
        }

        var page = await CreateAsync(server is null ? _unused.Add : null);
        await page.GoToAsync(new Uri(server ?? Url, $"/ui/{path}"));
        return page;
    }

    /// <summary>Calls the public HTTP API of the common server.</summary>
    public Task CallAsync(string verb, string path, object? body = null) => CallAsync(Url, verb, path, body);

    /// <summary>Makes a change through a member of a cluster, again if an election interrupts it, as on a busy machine.</summary>
    public static async Task ChangeAsync(Uri member, string path, object body)
    {
        for (var attempt = 1; ; attempt++)
        {
            using var response = await Http.PostAsJsonAsync(new Uri(member, path), body, Cancelled);
            if (response.IsSuccessStatusCode)
            {
                return;
            }

            var error = await response.Content.ReadAsStringAsync(Cancelled);
            Assert.True((int)response.StatusCode >= 500 && attempt < AttemptsMax, $"{path}: {error}");
        }
    }

    /// <summary>Calls the public HTTP API of a server.</summary>
    public static async Task CallAsync(Uri server, string verb, string path, object? body = null)
    {
        using var request = new HttpRequestMessage(new HttpMethod(verb), new Uri(server, path));
        request.Content = body is null ? null : JsonContent.Create(body);
        using var response = await Http.SendAsync(request, Cancelled);
        Assert.True(response.IsSuccessStatusCode, $"{verb} {path}: {await response.Content.ReadAsStringAsync(Cancelled)}");
    }

    /// <summary>Opens a tab in a context of its own. One at a time, so that tests cannot disturb each other.</summary>
    private async Task<ConsolePage> CreateAsync(Action<ConsolePage>? unused)
    {
        await _creating.WaitAsync(Cancelled);
        try
        {
            var context = await Browser.CreateBrowserContextAsync();
            return new ConsolePage(context, await context.NewPageAsync(), unused);
        }
        finally
        {
            _creating.Release();
        }
    }
}
