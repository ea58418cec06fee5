using Coordination.Ctl.CommandLine;
using Coordination.Proxy;
using Google.Protobuf;

namespace Coordination.Ctl.Routes;

/// <summary>Reads an unpublished configuration document.</summary>
internal static class DocumentFile
{
    public static ByteString Read(string file)
    {
        try
        {
            using var input = file == "-" ? Console.OpenStandardInput() : File.OpenRead(file);
            return ByteString.FromStream(input);
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw CommandException.BadArguments($"{file} cannot be read: {failure.Message}");
        }
    }

    /// <summary>Fails the command if the proxy would reject any part. The function creates the message from the list of errors.</summary>
    public static void CheckForProxy(ByteString content, Func<string, string> describe)
    {
        var errors = UnpublishedDocument.FindErrors(content.Memory);
        if (errors.Length > 0)
        {
            throw new CommandException(ExitCode.Error, describe($"\n  {string.Join("\n  ", errors)}"));
        }
    }
}
