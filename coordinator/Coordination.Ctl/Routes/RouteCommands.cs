using Coordination.Ctl.CommandLine;
using Coordination.Proxy;

namespace Coordination.Ctl.Routes;

/// <summary>The commands <c>route ...</c>; see docs/reference/proxy-routes.md. They read the store, and need no running proxy.</summary>
internal static class RouteCommands
{
    public static readonly Command Command = new("route", "Explains how the proxy routes a request")
    {
        IsAddition = true,
        Commands =
        [
            new("explain", "Shows the route, the access rule and the instances for a URL", ExplainAsync)
            {
                Arguments = "<url> [header]...",
                Description = "For example: coordctl route explain https://shop.example.org/api/orders 'X-Env: blue' --method POST\n"
                    + "The exit code is 1 if no route matches.",
                Flags =
                [
                    Flag.Text("method", "the method of the request", "GET"),
                    Flag.Text("file", "an unpublished document to use instead of the one in force; - for the standard input"),
                    Flag.Text("configuration", "the name of the document, as for the proxy", ProxyDocument.NameDefault),
                    Flag.Switch("document-routes-only", "ignore the routes of instances, as a proxy with this setting does"),
                ],
            },
            new("schema", "Prints the JSON Schema of the proxy's configuration document", PrintSchemaAsync) { ArgumentsMax = 0 },
        ],
    };

    private static async Task<int> ExplainAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        var request = ReadRequest(parsed);
        var content = parsed.Text("file") is { Length: > 0 } file ? DocumentFile.Read(file) : null;
        if (content is not null)
        {
            DocumentFile.CheckForProxy(content, static errors => $"The proxy would reject{errors}");
        }

        var sources = await RoutingSources.ReadAsync(invocation.Client.Root, parsed.Text("configuration"), CancellationToken.None);
        var preview = new RoutePreview(
            content is null ? sources : sources.WithVersion(content.ToByteArray()), parsed.Is("document-routes-only"));
        var explanation = new RouteExplanation(preview, request);
        invocation.Output.Write(new ExplanationText(explanation).ToReply());
        return explanation.Route is null ? ExitCode.Error : ExitCode.Success;
    }

    private static SampleRequest ReadRequest(ParsedArguments parsed)
    {
        parsed.Require(1, int.MaxValue, "The URL is missing: coordctl route explain URL");
        var method = parsed.Text("method").Trim();
        if (!DeclarationCheck.IsToken(method))
        {
            throw CommandException.BadArguments($"--method needs a method such as POST, not '{method}'");
        }

        return SampleRequest.Read(method, parsed[0], parsed.Arguments.Skip(1), static (_, reason) => CommandException.BadArguments(reason));
    }

    private static Task<int> PrintSchemaAsync(Invocation invocation)
    {
        invocation.Output.Line(DocumentSchema.Write());
        return Task.FromResult(ExitCode.Success);
    }
}
