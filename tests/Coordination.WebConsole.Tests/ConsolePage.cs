using System.Collections.Concurrent;
using PuppeteerSharp;

namespace Coordination.WebConsole.Tests;

/// <summary>A page of the console, as a user sees it: by the text of its parts. All waits are for events of the page.</summary>
public sealed class ConsolePage : IAsyncDisposable
{
    private const int Timeout = 60_000;

    /// <summary>A page that the console does not have.</summary>
    private const string Nowhere = "nowhere";

    private const string NowhereTitle = "This page does not exist";

    /// <summary>Begins a new list of the messages that the page shows. Messages disappear, so a slow test could miss them.</summary>
    private const string NoteMessages = """
        window.messages = new Set();
        window.noting ??= new MutationObserver(() =>
            document.querySelectorAll(".mud-snackbar").forEach(message => messages.add(message.textContent)));
        noting.observe(document.body, { childList: true, subtree: true });
        """;

    private readonly IBrowserContext _context;
    private readonly Action<ConsolePage>? _unused;
    private readonly ConcurrentQueue<string> _errors = new();
    private volatile TaskCompletionSource<DialogType>? _refused;

    /// <summary>Shows pages in a tab.</summary>
    /// <param name="context">The context of the tab.</param>
    /// <param name="tab">The tab.</param>
    /// <param name="unused">Receives the page instead of emptying it, so that another test can continue in its tab.</param>
    public ConsolePage(IBrowserContext context, IPage tab, Action<ConsolePage>? unused = null)
    {
        _context = context;
        _unused = unused;
        Tab = tab;
        Tab.DefaultTimeout = Timeout;
        Tab.DefaultNavigationTimeout = Timeout;
        Tab.Console += (_, message) =>
        {
            // The browser also reports refused requests, such as that for an audit log that the server does not have.
            if (message.Message.Type == ConsoleType.Error && !message.Message.Text.StartsWith("Failed to load", StringComparison.Ordinal))
            {
                _errors.Enqueue(message.Message.Text);
            }
        };
        Tab.PageError += (_, failure) => _errors.Enqueue(failure.Message);
        Tab.Dialog += (_, question) => _ = _refused is { } refused ? RefuseAsync(question.Dialog, refused) : question.Dialog.Accept();
    }

    /// <summary>Gets the tab.</summary>
    public IPage Tab { get; }

    /// <summary>
    /// Gets or sets a value that indicates whether another test can continue in the tab. It cannot if this one changes the tab's settings.
    /// </summary>
    public bool IsReusable { get; set; } = true;

    /// <summary>Gets the errors in the browser's console, such as violations of the content security policy.</summary>
    public IReadOnlyCollection<string> Errors => _errors;

    /// <summary>Opens a page, and waits until it has its title.</summary>
    public async Task GoToAsync(Uri address)
    {
        await Tab.GoToAsync(address.AbsoluteUri);
        await Tab.WaitForSelectorAsync("h1");
    }

    /// <summary>Follows a link within the console, which is faster than to load it again.</summary>
    /// <param name="path">The path below <c>/ui/</c>.</param>
    public async Task FollowAsync(string path)
    {
        await Tab.EvaluateFunctionAsync("path => Blazor.navigateTo(path)", path);
        await Tab.WaitForFunctionAsync($"() => document.querySelector('h1')?.innerText !== '{NowhereTitle}'");
    }

    /// <summary>Waits until the page shows a text.</summary>
    public Task WaitForTextAsync(string text) =>
        WaitAsync("text => document.body.innerText.toLowerCase().includes(text.toLowerCase())", text, $"the text '{text}'");

    /// <summary>Waits until an element that CSS selects contains a text.</summary>
    public Task WaitForTextAsync(string selector, string text) => WaitAsync(
        "([selector, text]) => [...document.querySelectorAll(selector)].some(element => element.innerText.includes(text))",
        new[] { selector, text }, $"the text '{text}' in {selector}");

    /// <summary>Waits until a change in the history is shown. The page stops its search for older changes after some seconds.</summary>
    public Task WaitForChangeAsync(string text) => WaitAsync(
        """
        text => {
            [...document.querySelectorAll("button")].find(button => button.innerText.trim() === "Search older changes")?.click();
            return [...document.querySelectorAll("td")].some(cell => cell.innerText.includes(text));
        }
        """,
        text, $"the change '{text}'");

    /// <summary>Waits until the page has shown a message since the last click.</summary>
    public Task WaitForMessageAsync(string text) =>
        WaitAsync("text => [...messages].some(message => message.includes(text))", text, $"the message '{text}'");

    /// <summary>Waits until an expression of JavaScript is true.</summary>
    public Task WaitUntilAsync(string condition) => WaitAsync($"() => {condition}", string.Empty, $"a state with {condition}");

    /// <summary>Presses the last button or link with a text. An open dialog comes last.</summary>
    public Task PressAsync(string text) => ClickAsync("button, a", text);

    /// <summary>Clicks the first element that CSS selects, or the last one with a text.</summary>
    public Task ClickAsync(string selector, string? text = null) => UseAsync(selector, text, $"{NoteMessages} element.click();");

    /// <summary>Runs a script, and answers the browser's question with no. Returns its kind. Other questions get a yes.</summary>
    public async Task<DialogType> RefuseAfterAsync(string script)
    {
        var refused = _refused = new TaskCompletionSource<DialogType>(TaskCreationOptions.RunContinuationsAsynchronously);
        await Tab.EvaluateExpressionAsync($"setTimeout(() => {script})");
        return await refused.Task.WaitAsync(TimeSpan.FromMilliseconds(Timeout));
    }

    /// <summary>Opens the selection with the current text, and chooses an entry.</summary>
    public async Task ChooseAsync(string shown, string chosen)
    {
        await WaitForTextAsync(".mud-select", shown);
        await UseAsync(".mud-select .mud-input-control", null, "element.dispatchEvent(new MouseEvent('mousedown', { bubbles: true }));");
        await ClickAsync(".mud-list-item", chosen);
    }

    /// <summary>Replaces the text of a field that CSS selects. It is one input, since pages react to pauses between keys.</summary>
    public Task FillAsync(string selector, string text) =>
        UseAsync(selector, null, "element.focus(); element.select(); document.execCommand('insertText', false, value);", text);

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_unused is null || !IsReusable || !_errors.IsEmpty)
        {
            // The contexts end with the browser. A test has lost its tab at the moment when another one closed its context.
            foreach (var tab in await _context.PagesAsync())
            {
                await tab.GoToAsync("about:blank");
            }

            return;
        }

        // The next test must not find texts of this one.
        await Tab.EvaluateFunctionAsync("path => Blazor.navigateTo(path)", Nowhere);
        await WaitForTextAsync("h1", NowhereTitle);
        _unused(this);
    }

    /// <summary>
    /// Finds an element and runs a script with it in one step, since pages replace their elements. The mouse would miss dialogs, which move
    /// while they open.
    /// </summary>
    private async Task UseAsync(string selector, string? text, string script, string value = "")
    {
        const string Find = """
            ([selector, text]) => [...document.querySelectorAll(selector)].filter(element => element.offsetParent !== null
                && !element.disabled && (!text || element.innerText.trim().toLowerCase() === text.toLowerCase())).at(text ? -1 : 0)
            """;
        string[] wanted = [selector, text ?? string.Empty];
        var use = $"(wanted, value) => {{ const element = ({Find})(wanted); if (element) {{ {script} }} return Boolean(element); }}";
        while (!await Tab.EvaluateFunctionAsync<bool>(use, wanted, value))
        {
            await WaitAsync($"wanted => ({Find})(wanted) !== undefined", wanted, $"{selector} {text}");
        }
    }

    private async Task RefuseAsync(Dialog question, TaskCompletionSource<DialogType> refused)
    {
        _refused = null;
        await question.Dismiss();
        refused.SetResult(question.DialogType);
    }

    private async Task WaitAsync(string function, object argument, string expected)
    {
        try
        {
            await Tab.WaitForFunctionAsync(function, new WaitForFunctionOptions { Timeout = Timeout }, argument);
        }
        catch (WaitTaskTimeoutException)
        {
            var text = await Tab.EvaluateExpressionAsync<string>("document.body.innerText");
            Assert.Fail($"The page does not show {expected}. Errors: {string.Join("; ", _errors)}\n{text}");
        }
    }
}
