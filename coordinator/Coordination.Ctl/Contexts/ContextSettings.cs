using Coordination.Client;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Contexts;

/// <summary>Converts flags to a context, and adds a context to flags.</summary>
internal static class ContextSettings
{
    private static readonly string[] Addresses = ["endpoints", "discovery-srv", "discovery-srv-name", "insecure-discovery"];
    private static readonly string[] Files = ["cacert", "cert", "key"];

    private static readonly string[] Saved =
    [
        .. Addresses, .. Files, ContextFile.Authority, "insecure-skip-tls-verify", "insecure-transport", "user", "password", "dial-timeout",
        "command-timeout",
    ];

    /// <exception cref="CommandException">The context does not exist.</exception>
    public static Dictionary<string, string> Get(this ContextFile file, string name) => file.Contexts.GetValueOrDefault(name)
        ?? throw new CommandException(ExitCode.Error, $"There is no context '{name}'. 'coordctl context list' shows all.");

    /// <summary>Returns the context for the given flags and variables.</summary>
    /// <exception cref="CommandException">An address is invalid, or a file cannot be read.</exception>
    public static Dictionary<string, string> Of(ParsedArguments parsed)
    {
        var tls = ConnectionSettings.ReadTls(parsed, skipsVerification: false);
        var context = Saved.Where(flag => parsed.Has(flag) && parsed.Text(flag).Length > 0)
            .ToDictionary(static flag => flag, flag => Files.Contains(flag) ? Path.GetFullPath(parsed.Text(flag)) : parsed.Text(flag));
        if (!context.ContainsKey("discovery-srv"))
        {
            var addresses = ConnectionSettings.ReadAddresses(parsed.Text("endpoints"), new CoordinationClientOptions { Tls = tls });
            context["endpoints"] = string.Join(',', addresses.Select(static address => address.Name));
        }

        if (EndpointAuthority.FindText(parsed.Text("endpoints")) is { } authority)
        {
            context[ContextFile.Authority] = authority;
        }

        // Store the password apart from the user name, so that listings can hide it.
        if (parsed.Text("user").Split(':', 2) is [var name, var password] && !context.ContainsKey("password"))
        {
            (context["user"], context["password"]) = (name, password);
        }
        else if (!context.ContainsKey("user") && EndpointAddress.FindUser(parsed.Text("endpoints")) is { } inUrl)
        {
            (context["user"], context["password"]) = inUrl;
        }

        MarkEmptyPassword(context);
        return context;
    }

    /// <summary>Saves a user's new password, if the command took the old one from a context. Returns its name, or null.</summary>
    /// <param name="parsed">The flags of the command.</param>
    /// <param name="applied">The result of <see cref="Apply"/> for them.</param>
    /// <param name="user">The user whose password has changed.</param>
    /// <param name="password">The new password.</param>
    public static string? SavePassword(ParsedArguments parsed, ParsedArguments applied, string user, string password)
    {
        var file = ContextFile.Read(ContextFile.DefaultPath);
        if (parsed.Has("user") || parsed.Has("password") || applied.Text("user") != user || !applied.Has("password")
            || FindSelected(parsed, file) is not { } name)
        {
            return null;
        }

        var context = file.Get(name);
        context["password"] = password;
        MarkEmptyPassword(context);
        file.Write(ContextFile.DefaultPath);
        return name;
    }

    /// <summary>Adds the settings of the named or the current context that no flag or variable replaces.</summary>
    /// <exception cref="CommandException">The context does not exist.</exception>
    public static ParsedArguments Apply(ParsedArguments parsed, ContextFile file)
    {
        if (FindSelected(parsed, file) is not { } name)
        {
            return parsed;
        }

        // The credentials of the current context must not reach another cluster.
        var context = parsed with { Values = file.Get(name) };
        if (!parsed.Has("context") && !HasAddressesOf(context, parsed))
        {
            return parsed;
        }

        var hasCertificate = parsed.Has("cert") || parsed.Has("key");

        // An application's setting must not act as the operator, even if it has no password.
        var hasUser = parsed.Has("user") || EndpointAddress.FindUser(parsed.Text("endpoints")) is not null
            || (!parsed.Has("context") && parsed.Text("endpoints").Contains(Client.EndpointAuthority.Mark, StringComparison.Ordinal));
        string[] replaced =
        [
            .. parsed.Has("endpoints") || parsed.Has("discovery-srv") ? Addresses : [],
            .. hasCertificate ? ["cert", "key"] : Array.Empty<string>(),
            .. hasCertificate || hasUser ? ["user", "password"] : Array.Empty<string>(),
            .. parsed.Has("cacert") ? ["insecure-skip-tls-verify"] : Array.Empty<string>(),
        ];
        var added = context.Values.Where(pair => Saved.Contains(pair.Key) && !parsed.Has(pair.Key) && !replaced.Contains(pair.Key));
        return parsed with { Values = parsed.Values.Concat(added).ToDictionary(StringComparer.Ordinal) };
    }

    private static string? FindSelected(ParsedArguments parsed, ContextFile file) =>
        (parsed.Has("context") ? parsed.Text("context") : file.Current) is { Length: > 0 } name ? name : null;

    /// <summary>A user without a password is asked for one. The colon says that it is empty, as for a service account.</summary>
    private static void MarkEmptyPassword(Dictionary<string, string> context)
    {
        if (context.ContainsKey("user") && context.GetValueOrDefault("password") is "" && context.Remove("password"))
        {
            context["user"] += ":";
        }
    }

    private static bool HasAddressesOf(ParsedArguments context, ParsedArguments parsed)
    {
        var hasTls = Files.Append(ContextFile.Authority).Any(context.Has) || context.Is("insecure-skip-tls-verify")
            || !context.Is("insecure-transport");
        return parsed.Has("discovery-srv")
            ? parsed.Text("discovery-srv") == context.Text("discovery-srv")
            : !parsed.Has("endpoints") || (context.Has("endpoints") && !Read(parsed).Except(Read(context)).Any());

        IEnumerable<Uri> Read(ParsedArguments flags) => EndpointAddress.Read(flags.Text("endpoints"), hasTls, errors: []);
    }
}
