using Google.Protobuf.Reflection;

namespace Coordination.Api.OpenApi;

/// <summary>
/// Reads the comments of the protocol's definitions, which the generated descriptors lack. It relies on the layout of our files: one
/// declaration in a line, below its comment.
/// </summary>
internal sealed class ProtoComments
{
    private readonly Dictionary<string, Dictionary<string, string>> _files = new(StringComparer.Ordinal);

    /// <summary>Returns the comment of a service, method, message or field; null if it has none.</summary>
    public string? Find(IDescriptor declaration)
    {
        var file = declaration.File;
        if (!_files.TryGetValue(file.Name, out var comments))
        {
            _files[file.Name] = comments = Read(file);
        }

        return comments.GetValueOrDefault(declaration.FullName);
    }

    private static Dictionary<string, string> Read(FileDescriptor file)
    {
        Dictionary<string, string> comments = new(StringComparer.Ordinal);
        using var reader = new StreamReader(typeof(ProtoComments).Assembly.GetManifestResourceStream(file.Name) ?? Stream.Null);
        List<string> comment = [];
        var parent = file.Package;
        while (reader.ReadLine()?.Trim() is { } line)
        {
            if (line.StartsWith("//", StringComparison.Ordinal))
            {
                // Indented lines are the items of a list.
                comment.Add(line.StartsWith("//  ", StringComparison.Ordinal) ? $"- {line[2..].Trim()}" : line[2..].Trim());
                continue;
            }

            var name = line.Split([' ', '('], StringSplitOptions.RemoveEmptyEntries) switch
            {
                ["service" or "message", var type, "{" or "{}"] => parent = $"{file.Package}.{type}",
                ["rpc", var method, ..] => $"{parent}.{method}",
                [.., var member, "=", _] => $"{parent}.{member}",
                _ => null,
            };
            if (name is not null && comment.Count > 0)
            {
                comments[name] = string.Join('\n', comment);
            }

            comment.Clear();
        }

        return comments;
    }
}
