namespace Coordination.Client;

/// <summary>The file with a pod's service account token. A user with an empty password sends its content instead.</summary>
internal static class TokenFile
{
    public const string Variable = "COORDINATION_TOKEN_FILE";

    public const string PathDefault = "/var/run/secrets/coordination/token";

    /// <summary>Returns the token, or an empty text. It reads the file each time, because the kubelet replaces it.</summary>
    public static string Read()
    {
        try
        {
            var path = Environment.GetEnvironmentVariable(Variable) is { Length: > 0 } given ? given : PathDefault;
            return File.ReadAllText(path).Trim();
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // The password may really be empty. Otherwise the server rejects it, and the next sign-in reads the file again.
            return string.Empty;
        }
    }
}
