using System.Text.RegularExpressions;

namespace Coordination.Proxy;

/// <summary>Validates the parts of declared routes. JSON lists may contain null, which is never valid.</summary>
internal static partial class DeclarationCheck
{
    public const int OrderMax = 1_000;
    public const int SegmentsMax = 63;
    public const int HeadersMax = 15;

    /// <summary>Returns the error of a path prefix; null if it is valid.</summary>
    public static string? FindPathError(string path)
    {
        if (!path.StartsWith('/'))
        {
            return $"the path '{path}' does not begin with a slash.";
        }

        if (path == "/")
        {
            return null;
        }

        var segments = path[1..].Split('/');
        return segments.Length > SegmentsMax ? $"the path '{path}' has more than {SegmentsMax} segments."
            : segments.Any(segment => !IsSegment(segment))
                ? $"the path '{path}' has a segment that is empty, '.', '..', or has a space or one of {{ }} * ? # % \\ in it."
                : null;
    }

    /// <summary>Returns whether a text can be a path segment without encoding.</summary>
    public static bool IsSegment(string text) => text is not ("" or "." or "..") && !NotInSegments().IsMatch(text);

    /// <summary>Returns whether a text is a host name in ASCII, optionally with a leading wildcard and a port.</summary>
    public static bool IsHost(string? text) => text is not null && Host().IsMatch(text);

    /// <summary>Returns whether a text is a token (RFC 9110), as HTTP requires for methods and header names.</summary>
    public static bool IsToken(string? text) => text is not null && Token().IsMatch(text);

    /// <summary>Returns whether a text is the full name of a gRPC service.</summary>
    public static bool IsGrpcService(string? text) => text is not null && GrpcService().IsMatch(text);

    [GeneratedRegex(@"[{}*?#%\\/\s\p{Cc}]")]
    private static partial Regex NotInSegments();

    [GeneratedRegex(@"^(\*\.)?[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?(\.[A-Za-z0-9_]([A-Za-z0-9_-]*[A-Za-z0-9_])?)*(:[0-9]{1,5})?\z")]
    private static partial Regex Host();

    [GeneratedRegex(@"^[A-Za-z0-9!#$%&'*+.^_`|~-]+\z")]
    private static partial Regex Token();

    [GeneratedRegex(@"^[A-Za-z_][A-Za-z0-9_]*(\.[A-Za-z_][A-Za-z0-9_]*)*\z")]
    private static partial Regex GrpcService();
}
