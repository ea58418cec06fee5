using Coordination.Tokens;

namespace Coordination.Server.Trust;

/// <summary>The context of <c>coordctl</c> that <c>--init</c> saves for the user who runs it. It is named after the client URL.</summary>
internal static class OperatorContext
{
    /// <summary>Returns the name of the context if it exists. It shows that this machine has created a cluster before.</summary>
    public static string? FindExisting(NodeOptions options)
    {
        try
        {
            return ContextFile.Read(ContextFile.DefaultPath).Contexts.ContainsKey(NameOf(options)) ? NameOf(options) : null;
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Saving the context reports this.
            return null;
        }
    }

    /// <summary>Saves the context, and returns a sentence for the operator.</summary>
    public static string Save(NodeOptions options, JoinToken cluster, string password)
    {
        var name = NameOf(options);
        try
        {
            // If a restore is undone, the earlier context can have the only copy of the password.
            var file = ContextFile.Read(ContextFile.DefaultPath);
            var kept = "";
            if (file.Contexts.TryGetValue(name, out var earlier))
            {
                var free = Enumerable.Range(1, int.MaxValue).Select(number => $"{name}-old{number}").Except(file.Contexts.Keys).First();
                (file, kept) = (file.With(free, earlier), $"The earlier context of coordctl is now named {free}. ");
            }

            file = file.With(name, new()
            {
                ["endpoints"] = string.Join(',', cluster.ClientUrls),
                [ContextFile.Authority] = cluster.Root,
                ["user"] = "root",
                ["password"] = password,
            });
            file.Write(ContextFile.DefaultPath);
            return kept + (file.Current == name
                ? $"coordctl signs in with the context {name}."
                : $"To manage it, run: coordctl context use {name}");
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            // Containers often have no home directory. The data directory has the same values.
            return $"No context for coordctl was saved: {failure.Message}";
        }
    }

    private static string NameOf(NodeOptions options) => options.AdvertiseClientUrls[0].Authority;
}
