using Coordination.Ctl.Access;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Printing;

namespace Coordination.Ctl.Contexts;

/// <summary>The commands <c>context ...</c>. Only <c>refresh</c> calls a server.</summary>
internal static class ContextCommands
{
    public static readonly Command Command = new("context", "Saves the addresses, certificates and user of a cluster under a name")
    {
        IsAddition = true,
        Commands =
        [
            Create("add", "Saves the given connection flags and variables, or replaces those of a context", Add) with
            {
                Description = """
                    The first context becomes the current one. Without a password, each command asks for it.

                      coordctl context add prod --endpoints=10.0.0.1:2379 --cacert=ca.pem --cert=root.pem --key=root.key
                    """,
            },
            Create("list", "Lists the contexts, without passwords", List) with { Arguments = "", ArgumentsMax = 0 },
            new Command("refresh", "Stores the URLs of all members and the built-in CA in the selected context", RefreshAsync)
            {
                ArgumentsMax = 0,
            },
            Create("remove", "Removes a context", Remove),
            Create("use", "Selects the context for commands without --context", Use) with
            {
                Flags = [Flag.Switch("none", "select no context")],
            },
        ],
    };

    private static Command Create(string name, string summary, Action<Invocation, ContextFile> run) => new(name, summary, invocation =>
    {
        run(invocation, ContextFile.Read(ContextFile.DefaultPath));
        return Task.FromResult(ExitCode.Success);
    })
    {
        Arguments = "<name>",
        ArgumentsMax = 1,
    };

    private static void Add(Invocation invocation, ContextFile file)
    {
        var name = NameOf(invocation);
        file = file.With(name, ContextSettings.Of(invocation.Parsed));
        file.Write(ContextFile.DefaultPath);
        var state = file.Current == name ? "It is the current one." : $"To select it: coordctl context use {name}";
        invocation.Output.Line($"Context {name} saved. {state}");
    }

    private static void List(Invocation invocation, ContextFile file)
    {
        var listing = new Listing("context", "current", "endpoints", "user", "certificate");
        foreach (var (name, flags) in file.Contexts.OrderBy(static pair => pair.Key, StringComparer.Ordinal))
        {
            listing.Add(
                name, name == file.Current, flags.GetValueOrDefault("discovery-srv") ?? flags.GetValueOrDefault("endpoints"),
                flags.GetValueOrDefault("user"), flags.GetValueOrDefault("cert"));
        }

        invocation.Output.Write(listing.ToReply("There is no context. Save one with: coordctl context add NAME --endpoints=HOST:PORT"));
    }

    private static async Task<int> RefreshAsync(Invocation invocation)
    {
        var (parsed, file) = (invocation.Parsed, ContextFile.Read(ContextFile.DefaultPath));

        // Other addresses can be those of another cluster, so they change a context only if it is named.
        var name = parsed.Has("context") ? parsed.Text("context")
            : parsed.Has("endpoints") || parsed.Has("discovery-srv") ? null
            : file.Current;
        var context = file.Get(name ?? throw CommandException.BadArguments("name the context with --context"));
        var urls = await invocation.Connection.ListMemberUrlsAsync();
        if (!context.ContainsKey("discovery-srv"))
        {
            context["endpoints"] = string.Join(',', urls);
        }

        if (await AuthorityCommands.FindTextAsync(invocation.Connection) is { } authority)
        {
            context[ContextFile.Authority] = authority;
        }

        ContextFile.Read(ContextFile.DefaultPath).With(name, context).Write(ContextFile.DefaultPath);
        invocation.Output.Line($"Context {name} refreshed. The members are at {string.Join(", ", urls)}.");
        return ExitCode.Success;
    }

    private static void Remove(Invocation invocation, ContextFile file)
    {
        var name = NameOf(invocation);
        _ = file.Get(name);
        file.Contexts.Remove(name);
        (file with { Current = file.Current == name ? null : file.Current }).Write(ContextFile.DefaultPath);
        invocation.Output.Line($"Context {name} removed.");
    }

    private static void Use(Invocation invocation, ContextFile file)
    {
        var name = invocation.Parsed is { Count: 0 } parsed && parsed.Is("none") ? null : NameOf(invocation);
        _ = name is null ? null : file.Get(name);
        (file with { Current = name }).Write(ContextFile.DefaultPath);
        invocation.Output.Line(name is null ? "No context is selected." : $"Context {name} is the current one.");
    }

    private static string NameOf(Invocation invocation) => invocation.Parsed.Arguments is [{ Length: > 0 } name]
        ? name
        : throw CommandException.BadArguments("the name of the context is missing");
}
