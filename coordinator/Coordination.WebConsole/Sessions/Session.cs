using Coordination.WebConsole.Api;
using Coordination.WebConsole.Keys;
using Microsoft.JSInterop;

namespace Coordination.WebConsole.Sessions;

/// <summary>
/// The user of this tab. The token stays in the tab's session storage, which other sites and other tabs cannot read. What a user may not do
/// is not offered; the server decides in any case.
/// </summary>
internal sealed class Session(HttpApi http, EtcdApi etcd, IJSRuntime browser)
{
    private const string TokenItem = "coordination-token";
    private const string UserItem = "coordination-user";
    private const string LinkMark = "#sign-in=";

    private List<Permission> _permissions = [];
    private bool _isUnlimited = true;

    /// <summary>Occurs when a user has signed in or out, or has to.</summary>
    public event Action? Changed;

    /// <summary>Gets the name of the user; null if the cluster has no users, or the certificate of the browser names one.</summary>
    public string? User { get; private set; }

    public bool NeedsSignIn { get; private set; }

    /// <summary>
    /// Gets a value that indicates whether the token expired while a page was open. The page stays hidden, and keeps its unsaved text for
    /// the next sign-in of the same user.
    /// </summary>
    public bool IsExpired { get; private set; }

    /// <summary>Gets a value that indicates whether the user may administer the cluster.</summary>
    public bool IsRoot => _isUnlimited;

    /// <summary>Gets the prefixes and then the single keys that the user may read; none if the user may read all keys.</summary>
    public IReadOnlyList<(string Name, bool IsPrefix)> Readable => CanRead(KeyRange.Prefix(string.Empty)) ? [] :
    [
        .. _permissions.Where(static permission => permission.PermType != "WRITE"
                && (permission.RangeEnd.Length == 0 || permission.RangeEnd.AsSpan().SequenceEqual(KeyRange.After(permission.Key))))
            .Select(static permission => (Name: KeyText.Write(permission.Key), IsPrefix: permission.RangeEnd.Length > 0))
            .Distinct().OrderBy(static place => !place.IsPrefix).ThenBy(static place => place.Name, StringComparer.Ordinal),
    ];

    /// <summary>Gets the prefix at which lists of keys begin.</summary>
    public string FirstPrefix => Readable is [{ IsPrefix: true } first, ..] ? first.Name : string.Empty;

    /// <summary>Finds out whether the cluster has users, and continues the session of the tab.</summary>
    /// <param name="address">The address of the page, which can be a link that signs in.</param>
    public async Task StartAsync(string address = "")
    {
        http.Token = await browser.InvokeAsync<string?>("sessionStorage.getItem", TokenItem);
        User = await browser.InvokeAsync<string?>("sessionStorage.getItem", UserItem);
        try
        {
            if (await TakeLinkAsync(address) is [var key, var name] && await TrySignInAsync(Uri.UnescapeDataString(name), key))
            {
                return;
            }

            if (await etcd.HasUsersAsync())
            {
                await ReadPermissionsAsync();
            }
            else
            {
                User = null;
                http.Token = null;
            }
        }
        catch (ApiException refusal)
        {
            // Pages show other errors, and try again.
            NeedsSignIn = refusal.NeedsSignIn;
        }
    }

    /// <summary>Signs a user in.</summary>
    /// <exception cref="ApiException">The name or password is wrong, or the server does not respond.</exception>
    public async Task SignInAsync(string name, string password)
    {
        http.Token = null;
        http.Token = await etcd.SignInAsync(name, password);
        if (User is not null && User != name)
        {
            IsExpired = false;
            Changed?.Invoke();
        }

        User = name;
        await ReadPermissionsAsync();
        await browser.InvokeVoidAsync("sessionStorage.setItem", TokenItem, http.Token);
        await browser.InvokeVoidAsync("sessionStorage.setItem", UserItem, name);
        NeedsSignIn = IsExpired = false;
        Changed?.Invoke();
    }

    public async Task SignOutAsync()
    {
        await browser.InvokeVoidAsync("sessionStorage.removeItem", TokenItem);
        await browser.InvokeVoidAsync("sessionStorage.removeItem", UserItem);
        http.Token = null;
        User = null;
        (NeedsSignIn, IsExpired) = (true, false);
        Changed?.Invoke();
    }

    /// <summary>Shows the sign-in page, since the server did not accept the token.</summary>
    public void Expire()
    {
        if (!NeedsSignIn)
        {
            NeedsSignIn = IsExpired = true;
            Changed?.Invoke();
        }
    }

    public bool CanRead(KeyRange range) => IsAllowed(range, "READ");

    public bool CanWrite(KeyRange range) => IsAllowed(range, "WRITE");

    /// <summary>Returns whether one permission covers the range. Several that cover it together do not count, which is rare.</summary>
    private bool IsAllowed(KeyRange range, string kind) => _isUnlimited || _permissions.Any(permission =>
        (permission.PermType == kind || permission.PermType == "READWRITE") && permission.Covers(range));

    /// <summary>Returns the key and the user in a link that <c>coordctl ui</c> has printed, and removes them from the address.</summary>
    private async Task<string[]> TakeLinkAsync(string address)
    {
        if (address.Split(LinkMark, 2) is not [var page, var link])
        {
            return [];
        }

        await browser.InvokeVoidAsync("history.replaceState", null, string.Empty, page);
        return link.Split(':', 2);
    }

    /// <summary>The link is outdated after a restart of <c>coordctl ui</c>. The console then asks for a password.</summary>
    private async Task<bool> TrySignInAsync(string name, string key)
    {
        try
        {
            await SignInAsync(name, key);
            return true;
        }
        catch (ApiException)
        {
            return false;
        }
    }

    private async Task ReadPermissionsAsync()
    {
        if (User is not { } user)
        {
            return;
        }

        var roles = await etcd.GetRolesOfAsync(user, default);
        _isUnlimited = roles.Contains(EtcdApi.Root);
        _permissions = [];
        foreach (var role in _isUnlimited ? [] : roles)
        {
            _permissions.AddRange(await etcd.GetPermissionsAsync(role, default));
        }
    }
}
