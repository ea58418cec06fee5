using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Coordination.Client;

namespace Coordination.Ctl.Ui;

/// <summary>
/// Lets the console sign in as the user of <c>coordctl</c>. The link has a random key, which the console sends instead of the password. So
/// the browser never sees the password, and other users of the machine get no access. Thread-safe.
/// </summary>
internal sealed class SignInLink(string user, string password)
{
    private readonly string _key = RandomNumberGenerator.GetHexString(32, lowercase: true);

    /// <summary>Gets the end of the console's address. Browsers do not send it to a server.</summary>
    public string Fragment => $"#sign-in={_key}:{Uri.EscapeDataString(user)}";

    private string Password => password.Length > 0 ? password : TokenFile.Read();

    /// <summary>Returns the body to forward: a sign-in with the key gets the password, and all other requests are unchanged.</summary>
    public byte[] Translate(string path, byte[] body) => path == "/v3/auth/authenticate" && HasKey(body)
        ? Encoding.UTF8.GetBytes(new JsonObject { ["name"] = user, ["password"] = Password }.ToJsonString())
        : body;

    private bool HasKey(byte[] body)
    {
        try
        {
            using var json = JsonDocument.Parse(body);
            var expected = Encoding.UTF8.GetBytes($"\"{_key}\"");
            return json.RootElement is { ValueKind: JsonValueKind.Object } request && request.TryGetProperty("password", out var given)
                && CryptographicOperations.FixedTimeEquals(Encoding.UTF8.GetBytes(given.GetRawText()), expected);
        }
        catch (JsonException)
        {
            return false;
        }
    }
}
