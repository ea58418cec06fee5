using System.Text;
using System.Text.Json.Nodes;

namespace Coordination.Proxy.Tests.Readers;

/// <summary>Enables authentication in a store without TLS.</summary>
internal static class TestUsers
{
    public const string Password = "secret";

    /// <summary>Adds root, and users who may only read some prefixes that end in a slash.</summary>
    public static async Task EnableAsync(Uri store, IEnumerable<(string User, string[] Prefixes)> readers)
    {
        using var http = new HttpClient { BaseAddress = new Uri(store, "/v3/auth/") };
        foreach (var (user, prefixes) in readers.Append(("root", [])))
        {
            await PostAsync("role/add", new() { ["name"] = user });
            await PostAsync("user/add", new() { ["name"] = user, ["password"] = Password });
            await PostAsync("user/grant", new() { ["user"] = user, ["role"] = user });
            foreach (var prefix in prefixes)
            {
                var permission = new JsonObject { ["key"] = Encode(prefix), ["range_end"] = Encode($"{prefix[..^1]}0") };
                await PostAsync("role/grant", new() { ["name"] = user, ["perm"] = permission });
            }
        }

        await PostAsync("enable", []);

        async Task PostAsync(string path, JsonObject request)
        {
            using var content = new StringContent(request.ToJsonString());
            using var response = await http.PostAsync(new Uri(path, UriKind.Relative), content, TestContext.Current.CancellationToken);
            response.EnsureSuccessStatusCode();
        }

        static string Encode(string text) => Convert.ToBase64String(Encoding.UTF8.GetBytes(text));
    }
}
