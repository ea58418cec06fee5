using System.Net.Http.Json;
using System.Runtime.CompilerServices;
using System.Text.RegularExpressions;
using Coordination.Proxy.Tests.EndToEnd;
using Coordination.Proxy.Tests.Forwarding;
using Coordination.Proxy.Tests.Tls;
using Coordination.Server.Configuration;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;

namespace Coordination.Proxy.Tests.Documentation;

/// <summary>Runs the samples of the proxy's guide and reference, and compares their tables with the program.</summary>
public sealed partial class DocumentationTests(SharedProxy shared) : IClassFixture<SharedProxy>
{
    private static readonly string Source = SourceFile();
    private static readonly string Text = ReadPage("guides/proxy.md") + ReadPage("reference/proxy.md");

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private static string Document => BlocksOf("json").Last();

    [Fact]
    [Trait("Tier", "System")]
    public void Every_command_line_is_valid()
    {
        using var authority = new TestAuthority();
        var edge = authority.Issue("edge", "localhost");
        string[] tls = [$"--tls-cert={edge.CertificateFile}", $"--tls-key={edge.KeyFile}", "--listen=https://127.0.0.1:0"];
        var commands = Commands().Matches(Text).Select(match => match.Groups[1].Value).ToList();
        var flags = Flags().Matches(Text).Select(match => match.Groups[1].Value).ToList();

        Assert.True(commands.Count >= 3 && flags.Count >= 8, $"{commands.Count} commands, {flags.Count} flags");
        Assert.All(commands, command => Accept(command.Split(' ')));
        Assert.All(flags, flag => Accept(
        [
            "--coordinators=http://127.0.0.1:2379", .. flag.Contains("--listen", StringComparison.Ordinal) ? [] : tls,
            .. flag.Replace("edge.pem", edge.CertificateFile, StringComparison.Ordinal)
                .Replace("edge.key", edge.KeyFile, StringComparison.Ordinal).Split(' '),
        ]));
    }

    [Fact]
    public void Every_flag_exists() => Assert.All(
        Name().Matches(Text).Select(match => match.Groups[1].Value).Except(["config-file", "help"]),
        name => Assert.NotNull(CommandLine.Table.Find(name)));

    [Fact]
    public void The_metadata_table_is_complete() => Assert.Equal(
        MetadataKeys.All.Order(StringComparer.Ordinal),
        Metadata().Matches(Text).Select(match => match.Groups[1].Value).Distinct().Order(StringComparer.Ordinal));

    [Fact]
    public async Task The_document_is_valid_and_can_be_published()
    {
        Assert.All(BlocksOf("json"), static json => Assert.Empty(ProxyDocument.Read(new StoredDocument(1, json)).Refusals));
        using var client = new HttpClient { BaseAddress = shared.Store.Url };
        await using var proxy = await TestProxy.StartAsync(shared.Store.Url);

        // The curl command publishes the text as a member of a JSON object.
        using var published = await client.PutAsJsonAsync(
            new Uri("/v1/config/proxy", UriKind.Relative), new { text = Document }, Token);
        published.EnsureSuccessStatusCode();
        await proxy.Until(config => config.Routes.Any(route => route.RouteId == "document/shop"));

        // The etcdctl commands write the same keys.
        foreach (Match put in Put().Matches(ReadPage("reference/registry-layout.md")))
        {
            var value = put.Groups[2].Value.Replace("\"$(cat proxy.json)\"", Document, StringComparison.Ordinal).Trim('\'');
            await shared.Store.Client.KeyValues.PutAsync($"config/manual{put.Groups[1].Value}", value, cancellationToken: Token);
        }

        var history = await new ConfigurationDocument(shared.Store.Client.Root, "config/manual").GetHistoryAsync(Token);
        Assert.Equal(1, Assert.Single(history).Number);
    }

    [Fact]
    public async Task The_registrations_get_requests_and_the_error_response_is_as_shown()
    {
        var registrations = Registration().Matches(Text);
        Assert.Equal(2, registrations.Count);
        await Register(registrations[0], string.Empty);
        await shared.Proxy.UntilDestinations("orders", 1);
        Assert.Equal("shared-1 /42", await shared.Proxy.Get("/orders/42"));

        await Register(registrations[1], string.Empty);
        await shared.Proxy.Until(config => config.Routes.Any(route => route.Match.Path == "/shop/{**rest}"));
        Assert.Equal("shared-1 /42", await shared.Proxy.Get("/shop/42"));

        await Register(registrations[0], "\"status\":\"critical\",");
        await shared.Proxy.UntilDestinations("orders", 0);
        var response = await RawHttp.Get(shared.Proxy.Client.BaseAddress!, "/orders/42");
        Assert.All(
            BlocksOf("http").Single().Split('\n', StringSplitOptions.RemoveEmptyEntries),
            line => Assert.Contains(line, response, StringComparison.Ordinal));
    }

    [Fact]
    public async Task The_application_can_be_built()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.Services.AddCoordination("127.0.0.1:2379").AddProxy();
        await using var app = builder.Build();
        app.MapCoordinationProxy();

        var source = await File.ReadAllTextAsync(Source, Token);
        Assert.All(BlocksOf("csharp").Single().Split('\n'), line => Assert.Contains(line, source, StringComparison.Ordinal));
    }

    private static void Accept(string[] arguments)
    {
        var result = CommandLine.Read(arguments, new Dictionary<string, string>(), File.ReadAllText);
        Assert.True(result is CommandLineResult<ProxySettings>.Run, $"{string.Join(' ', arguments)}: {result}");
    }

    private static IEnumerable<string> BlocksOf(string language) =>
        Text.Split("```").Where((_, index) => index % 2 == 1)
            .Where(block => block.StartsWith($"{language}\n", StringComparison.Ordinal))
            .Select(block => block[(language.Length + 1)..].TrimEnd());

    private static string ReadPage(string name) =>
        File.ReadAllText(Path.Combine(Path.GetDirectoryName(Source)!, "..", "..", "..", "docs", name));

    private static string SourceFile([CallerFilePath] string path = "") => path;

    private Task<PutResult> Register(Match registration, string health) => shared.Store.Client.KeyValues.PutAsync(
        registration.Groups[1].Value,
        registration.Groups[2].Value.Replace("9000", $"{shared.Backend.Port}", StringComparison.Ordinal)
            .Replace("{\"address\"", $"{{{health}\"address\"", StringComparison.Ordinal),
        cancellationToken: Token);

    [GeneratedRegex("^(?:DIR/)?coordination-proxy (--.*)$", RegexOptions.Multiline)]
    private static partial Regex Commands();

    [GeneratedRegex("`(--[a-z0-9-]+ [^`]+)`")]
    private static partial Regex Flags();

    [GeneratedRegex("`--([a-z0-9-]+)")]
    private static partial Regex Name();

    [GeneratedRegex(@"`(proxy\.[a-z.-]+)`")]
    private static partial Regex Metadata();

    [GeneratedRegex(@"^etcdctl put ""\$name([^""]+)"" (.+)$", RegexOptions.Multiline)]
    private static partial Regex Put();

    [GeneratedRegex("^etcdctl put (services/[^ ]+) '(.+)'$", RegexOptions.Multiline)]
    private static partial Regex Registration();
}
