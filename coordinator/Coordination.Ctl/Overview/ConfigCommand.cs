using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;
using Coordination.Ctl.Routes;
using Coordination.Protocol.V1;
using Coordination.Proxy;
using Coordination.Recipes;
using Google.Protobuf;
using Documents = Coordination.Protocol.V1.Configuration.ConfigurationClient;

namespace Coordination.Ctl.Overview;

/// <summary>The command <c>config</c>: shows and changes configuration documents.</summary>
internal static class ConfigCommand
{
    public static readonly Command Command = new(
        "config", "Shows configuration documents, and publishes new versions", CoordinatorErrors.Explain(RunAsync))
    {
        IsAddition = true,
        Arguments = "[document]",
        ArgumentsMax = 1,
        Description = "With a document, it prints the version in force: coordctl config web > web.json",
        Flags =
        [
            Flag.Switch("history", "show the versions of the document"),
            Flag.Text("publish", "a file with the new version; - for the standard input"),
            Flag.Switch("check-proxy", "with --publish: check routes and settings of the proxy; true for the document 'proxy'"),
            Flag.Switch("force", "with --publish: publish a document that the proxy rejects"),
            Flag.Switch("dry-run", "with --publish or --rollback: show what would change for a proxy, and change nothing"),
            Flag.Number("rollback", "the number of an earlier version that shall be in force again"),
        ],
    };

    private static async Task<int> RunAsync(Invocation invocation)
    {
        var parsed = invocation.Parsed;
        if (parsed.Count == 0)
        {
            return parsed.Text("publish").Length > 0 || parsed.Number("rollback") > 0
                ? throw CommandException.BadArguments("The name of the document is missing: coordctl config DOCUMENT ...")
                : await ListAsync(invocation);
        }

        var name = parsed[0];
        if (parsed.Text("publish") is { Length: > 0 } file)
        {
            return await PublishAsync(invocation, name, DocumentFile.Read(file));
        }

        if (parsed.Number("rollback") is > 0 and var version)
        {
            return await RollBackAsync(invocation, name, version);
        }

        if (parsed.Is("dry-run"))
        {
            throw CommandException.BadArguments("--dry-run needs --publish FILE or --rollback VERSION");
        }

        return parsed.Is("history") ? await ShowHistoryAsync(invocation, name) : await ShowAsync(invocation, name);
    }

    private static bool IsOfProxy(Invocation invocation, string name) =>
        name == ProxyDocument.NameDefault || invocation.Parsed.Is("check-proxy") || invocation.Parsed.Is("dry-run");

    private static Task<int> PublishAsync(Invocation invocation, string name, ByteString content)
    {
        if (IsOfProxy(invocation, name) && !invocation.Parsed.Is("force"))
        {
            DocumentFile.CheckForProxy(
                content, static errors => $"Nothing was published, because the proxy would reject{errors}\nCorrect that, or give --force.");
        }

        return ChangeAsync(invocation, name, () => Task.FromResult(content), async () => (await invocation.Connection.CallAsync(
            (server, call) => new Documents(server.Calls).PutDocumentAsync(new() { Name = name, Body = content }, call))).Version);
    }

    private static Task<int> RollBackAsync(Invocation invocation, string name, long version)
    {
        return ChangeAsync(invocation, name, ReadAsync, async () =>
        {
            await invocation.Connection.CallAsync((server, call) => new Documents(server.Calls)
                .RollbackAsync(new RollbackRequest { Name = name, Version = version }, call));
            return version;
        });

        async Task<ByteString> ReadAsync()
        {
            var history = await invocation.Connection.CallAsync((server, call) =>
                new Documents(server.Calls).GetHistoryAsync(new GetHistoryRequest { Name = name }, call));
            return ContentOf(history.Versions.FirstOrDefault(one => one.Version == version) ?? throw new CommandException(
                ExitCode.Error, $"The document '{name}' has no version {version}. --history lists its versions."));
        }
    }

    /// <summary>Puts a version in force, and shows what that changes for a proxy.</summary>
    private static async Task<int> ChangeAsync(Invocation invocation, string name, Func<Task<ByteString>> read, Func<Task<long>> apply)
    {
        if (invocation.Parsed.Is("dry-run"))
        {
            var changes = await DescribeChangesAsync(invocation, name, await read());
            invocation.Output.Line(string.Join('\n', changes.DefaultIfEmpty("Nothing would change.")));
            return ExitCode.Success;
        }

        string[] lines;
        try
        {
            lines = IsOfProxy(invocation, name) ? await DescribeChangesAsync(invocation, name, await read()) : [];
        }
        catch (CoordinationException failure)
        {
            // Publishing needs no access to the registry.
            lines = [$"warning: the changes cannot be shown. {failure.Message}"];
        }

        // No proxy may have seen the version that this one replaces.
        await UpdateMarkAsync(invocation, name);
        var version = await apply();

        // Scripts read the version from the standard output.
        await Console.Error.WriteAsync(string.Concat(lines.Select(static line => $"{line}\n")));
        invocation.Output.Line($"Version {version} of '{name}' is in force.");
        await MarkProtectedAsync(invocation, name, lines);
        return ExitCode.Success;
    }

    private static async Task<string[]> DescribeChangesAsync(Invocation invocation, string name, ByteString content)
    {
        var sources = await RoutingSources.ReadAsync(invocation.Client.Root, name, CancellationToken.None);
        var (before, after) = (new RoutePreview(sources), new RoutePreview(sources.WithVersion(content.ToByteArray())));
        var warnings = DocumentChanges.FindWarnings(before, after).Select(static warning => $"warning: {warning}");
        return [.. DocumentChanges.Describe(before, after).Concat(warnings).Select(ExplanationText.Clean)];
    }

    private static async Task MarkProtectedAsync(Invocation invocation, string name, string[] shown)
    {
        var warnings = (await UpdateMarkAsync(invocation, name)).Where(static path => path.Refused).GroupBy(static path => path.Service)
            .Select(static paths => $"warning: service {paths.Key}: {ProtectedPath.DescribeOmitted(paths)}");
        foreach (var warning in warnings.Except(shown))
        {
            await Console.Error.WriteLineAsync(warning);
        }
    }

    /// <summary>Closes the document's protected services for other proxies, even if none of its own proxies is running.</summary>
    private static async Task<IReadOnlyList<ProtectedPath>> UpdateMarkAsync(Invocation invocation, string name)
    {
        try
        {
            return name != ProxyDocument.NameDefault ? [] : (await ProtectionMark.UpdateAsync(
                invocation.Client.Root, ServiceRegistry.PrefixDefault, name, [], CancellationToken.None)).Paths;
        }
        catch (CoordinationException)
        {
            // Publishing needs no access to the registry. The proxies write the mark too, and report a failure.
            return [];
        }
    }

    private static async Task<int> ShowAsync(Invocation invocation, string name)
    {
        var document = await invocation.Connection.CallAsync((server, call) =>
            new Documents(server.Calls).GetDocumentAsync(new GetDocumentRequest { Name = name }, call));
        invocation.Output.Write(new Reply(output =>
        {
            var content = ContentOf(document);
            output.Bytes(content.Span);
            if (!content.IsEmpty && content[^1] != '\n' && !Console.IsOutputRedirected)
            {
                output.Line();
            }
        })
        {
            Message = document,
            Json = GoJson.Object(("version", document.Version), ("text", ContentOf(document).ToStringUtf8())),
        });
        return ExitCode.Success;
    }

    private static async Task<int> ShowHistoryAsync(Invocation invocation, string name)
    {
        var history = await invocation.Connection.CallAsync((server, call) =>
            new Documents(server.Calls).GetHistoryAsync(new GetHistoryRequest { Name = name }, call));
        var listing = new Listing("version", "state", "bytes");
        foreach (var document in history.Versions)
        {
            var state = document.Version == history.Current ? new Cell("in force", CellColor.Green)
                : document.Version == history.Gray?.Version ? new Cell("gray release", CellColor.Yellow)
                : "";
            listing.Add(document.Version, state, ContentOf(document).Length);
        }

        invocation.Output.Write(listing.ToReply($"The document '{name}' has no versions."));
        return ExitCode.Success;
    }

    private static async Task<int> ListAsync(Invocation invocation)
    {
        var listing = new Listing("document", "version", "versions", "gray release");
        foreach (var name in await RecipeNames.FindAsync(invocation.Connection, "config/"))
        {
            var history = await invocation.Connection.CallAsync((server, call) =>
                new Documents(server.Calls).GetHistoryAsync(new GetHistoryRequest { Name = name }, call));
            listing.Add(name, history.Current, history.Versions.Count, new Cell(history.Gray?.Version));
        }

        invocation.Output.Write(listing.ToReply("There are no documents. Create one: coordctl config NAME --publish FILE"));
        return ExitCode.Success;
    }

    private static ByteString ContentOf(DocumentVersion document) =>
        document.HasText ? ByteString.CopyFromUtf8(document.Text) : document.Body;
}
