using Coordination.Applications;
using Coordination.Ctl.CommandLine;

namespace Coordination.Ctl.Applications;

/// <summary>The credentials that <c>coordctl app</c> manages. It leaves alone other users who were given an application's role.</summary>
internal sealed class CredentialStore(Accounts accounts)
{
    /// <summary>Returns the users with their roles, the oldest first.</summary>
    public async Task<List<(string User, IReadOnlyList<string> Roles)>> ListAsync(Application application)
    {
        List<(string, IReadOnlyList<string>)> found = [];
        foreach (var user in (await ListNumbersAsync(application)).Select(number => CredentialName.Of(application.Name, number)))
        {
            if (await accounts.FindRolesAsync(user) is { } roles && roles.Contains(application.Role))
            {
                found.Add((user, roles));
            }
        }

        return found;
    }

    /// <summary>Adds the next credential, and returns its user.</summary>
    public async Task<string> AddAsync(Application application, string password)
    {
        var user = CredentialName.Of(application.Name, (await ListNumbersAsync(application)).LastOrDefault(1) + 1L);
        await AddAsync(application, user, password);
        return user;
    }

    /// <summary>Service accounts sign in as the first credential, so a grant for one restores it without a password.</summary>
    public async Task PrepareAsync(Application application, IEnumerable<Grant> grants)
    {
        var name = application.Name;
        if (grants.Any(static grant => grant.Verb == "account") && await ListAsync(application) is [var oldest, ..] && oldest.User != name)
        {
            await (await accounts.FindRolesAsync(name) is null ? AddAsync(application, name, password: null) : throw new CommandException(
                ExitCode.Error, $"Service accounts sign in as the user '{name}', which exists outside of the application. Delete it."));
        }
    }

    /// <summary>The new user gets all roles of the earlier ones, because an adopted application can still depend on them.</summary>
    private async Task AddAsync(Application application, string user, string? password)
    {
        var roles = (await ListAsync(application)).SelectMany(static credential => credential.Roles);
        await accounts.AddUserAsync(user, password);
        foreach (var role in roles.Prepend(application.Role).Except(["root"]))
        {
            await accounts.GrantRoleAsync(user, role);
        }
    }

    private async Task<IEnumerable<int>> ListNumbersAsync(Application application) =>
        (await accounts.ListUsersAsync()).Select(user => CredentialName.FindNumber(application.Name, user)).OfType<int>().Order();
}
