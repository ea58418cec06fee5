namespace Coordination.Server.Configuration;

/// <summary>Declares how users sign in, what they can do, and the log of what they did.</summary>
internal static class UserSettings
{
    private static readonly SettingSection Section = new(SettingGroup.Users);

    private static readonly SettingForm<string> ApiForm = new(CheckApi, static value => value, HasLimits: true);

    /// <summary>Gets all settings in the order of the help text.</summary>
    public static IReadOnlyList<IDescribedSetting> All { get; } =
    [
        Section.Option(
            "auth-token", TokenSettings.Form, static node => node.AuthToken, static (node, value) => node with { AuthToken = value },
            "Tokens of users: simple, or jwt,sign-method=RS256,pub-key=FILE,priv-key=FILE,ttl=5m. Without priv-key, the node only verifies "
                + "tokens."),
        Section.Option(
            "auth-token-ttl", SettingForms.Seconds, static node => node.AuthTokenLifetime,
            static (node, value) => node with { AuthTokenLifetime = value },
            "Time after which an unused simple token expires, in seconds; 0 for 300."),
        Section.Option(
            "bcrypt-cost", SettingForms.Int32(4, 31), static node => node.PasswordHashCost,
            static (node, value) => node with { PasswordHashCost = value },
            "Cost of hashing a password; each step doubles the time."),
        Section.Option(
            "kubernetes-audience", SettingForms.OptionalText, static node => node.KubernetesAudience,
            static (node, value) => node with { KubernetesAudience = value },
            "Let pods sign in with service account tokens for this audience, such as coordination."),
        Section.Option(
            "kubernetes-api", ApiForm, static node => node.KubernetesApi, static (node, value) => node with { KubernetesApi = value },
            "With --kubernetes-audience or --kubernetes-secret: URL of the API server."),
        Section.Option(
            "kubernetes-account-dir", SettingForms.Text, static node => node.KubernetesAccountDirectory,
            static (node, value) => node with { KubernetesAccountDirectory = value },
            "With --kubernetes-audience or --kubernetes-secret: folder with the files token and ca.crt for the API server."),
        Section.Option(
            "user-requests-per-second", SettingForms.Int32(0, int.MaxValue), static node => node.UserLimits.RequestsPerSecond,
            static (node, value) => node with { UserLimits = node.UserLimits with { RequestsPerSecond = value } },
            "Rate limit for each user on this member, in requests per second; 0 for no limit."),
        Section.Option(
            "user-bytes-per-second", SettingForms.Int32(0, int.MaxValue), static node => node.UserLimits.BytesPerSecond,
            static (node, value) => node with { UserLimits = node.UserLimits with { BytesPerSecond = value } },
            "Rate limit for the requests, responses and watch events of each user, in bytes per second; 0 for no limit."),
        Section.Option(
            "user-watches", SettingForms.Int32(0, int.MaxValue), static node => node.UserLimits.Watches,
            static (node, value) => node with { UserLimits = node.UserLimits with { Watches = value } },
            "Number of watches that each user can have open on this member; 0 for no limit."),
        Section.Option(
            "unlimited-users", SettingForms.WordsOrNone, static node => node.UnlimitedUsers,
            static (node, value) => node with { UnlimitedUsers = value },
            "Users without these limits, separated by commas."),
        Section.Option(
            "audit-log", SettingForms.WordsOrNone, static node => node.AuditLogOutputs,
            static (node, value) => node with { AuditLogOutputs = value },
            "Outputs of the audit log, separated by commas: default, stdout, stderr, or paths. Without outputs, the node writes no "
                + "audit log."),
    ];

    /// <summary>Requires HTTPS, because an attacker who replaces the keys can sign in as any application.</summary>
    private static string? CheckApi(GivenSetting given, out string value)
    {
        value = given.Text.Trim();
        return Uri.TryCreate(value, UriKind.Absolute, out var url)
            && (url.Scheme == Uri.UriSchemeHttps || (url.Scheme == Uri.UriSchemeHttp && url.IsLoopback))
            ? null
            : "must be a URL that begins with https://";
    }
}
