using System.Text.RegularExpressions;
using Coordination.Ctl.CommandLine;
using Coordination.Proxy;

namespace Coordination.Ctl.Applications;

/// <summary>What an application may do, such as <c>lock invoices/*</c>. <see cref="GrantKeys"/> derives the permissions.</summary>
internal sealed partial record Grant(string Verb, string Target)
{
    public static readonly Grant Backup = new("role", "backup");

    /// <summary>Gets why this is not a grant; null if it is one.</summary>
    public string? Error => Verb switch
    {
        "discover" when Target == "*" => null,
        "register" or "discover" => ServiceName().IsMatch(Target) ? null : "a service's name has letters, digits, '.', '_' and '-'",
        "serve" => RouteClaim.Find(Target) is null ? "write HOST, HOST/PATH or /PATH, without a port" : null,
        "lock" or "campaign" or "queue" or "job" or "config" when Target.EndsWith('/') => $"write {Target}* for the names below it",
        "lock" or "campaign" or "queue" or "job" or "config" or "read" or "write" =>
            NamePattern().IsMatch(Target) ? null : "an asterisk can only be the last character",
        "role" => Target is "proxy" or "backup" ? null : "the roles are proxy and backup",
        "account" => AccountName().IsMatch(Target) ? null : "write NAMESPACE/NAME of a service account, in lower case",
        _ => "begin it with register, discover, serve, lock, campaign, queue, job, config, read, write, role or account",
    };

    /// <summary>Gets the routes that it permits; null for none. A service always has its default route.</summary>
    public string? Route => Verb switch
    {
        "register" => $"/{Target}",
        "serve" => Target,
        _ => null,
    };

    /// <summary>Reads pairs of words. An argument can have both words of a grant.</summary>
    /// <exception cref="CommandException">A grant is invalid.</exception>
    public static IReadOnlyList<Grant> Parse(IEnumerable<string> arguments) =>
    [
        .. arguments.SelectMany(static argument => argument.Split(' ', StringSplitOptions.RemoveEmptyEntries)).Chunk(2)
            .Select(static words => words is [var verb, var target]
                ? Check(new Grant(verb, target))
                : throw CommandException.BadArguments($"'{words[0]}' is not a grant: write two words, such as 'lock invoices/*'"))
            .Distinct(),
    ];

    /// <summary>Returns the grants for everything under the name of an application.</summary>
    public static IReadOnlyList<Grant> DefaultsOf(string name) =>
    [
        new("register", name), new("discover", "*"), new("lock", name), new("campaign", name), new("queue", name), new("job", name),
        new("config", name), new("write", $"{name}/*"),
    ];

    public override string ToString() => $"{Verb} {Target}";

    private static Grant Check(Grant grant) =>
        grant.Error is { } error ? throw CommandException.BadArguments($"'{grant}' is not a grant: {error}")
        : grant.Verb == "serve" ? grant with { Target = $"{RouteClaim.Find(grant.Target)}" }
        : grant;

    /// <summary>A dot at the beginning would reach the registry's own keys, and an at sign the services of another registry.</summary>
    [GeneratedRegex(@"^[A-Za-z0-9][A-Za-z0-9._-]*\z")]
    private static partial Regex ServiceName();

    [GeneratedRegex(@"^(?:[^*\s\p{Cc}]+\*?|\*)\z")]
    private static partial Regex NamePattern();

    [GeneratedRegex(@"^[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*\z")]
    private static partial Regex AccountName();
}
