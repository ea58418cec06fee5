using System.Text.RegularExpressions;
using Coordination.Certificates;
using Coordination.Ctl.CommandLine;
using Coordination.Ctl.Connections;

namespace Coordination.Ctl.Access;

/// <summary>The commands <c>secret ...</c>. They read the standard input, so secrets stay out of the shell's history.</summary>
internal static partial class SecretCommands
{
    private const string KeyFile = "secret-key-file";

    public static readonly Command Command = new("secret", "Encrypts secret values for configuration documents")
    {
        IsAddition = true,
        Commands =
        [
            Create("decrypt", "Prints the secret of the encrypted value on the standard input", Decrypt),
            Create("encrypt", "Encrypts the standard input, without its final line break", Encrypt),
            Create("reencrypt", "Prints the document on the standard input with all its secrets encrypted by the first key", Reencrypt),
        ],
    };

    private static Command Create(string name, string summary, Func<SecretKeys, string> convert) =>
        new(name, summary, invocation => Task.FromResult(Run(invocation, convert)))
        {
            ArgumentsMax = 0,
            Flags = [Flag.Text(KeyFile, "a file with one key on each line, from 'openssl rand -hex 32'; the first key encrypts")],
        };

    private static int Run(Invocation invocation, Func<SecretKeys, string> convert)
    {
        if (invocation.Parsed.Text(KeyFile) is not { Length: > 0 } file)
        {
            throw CommandException.BadArguments($"--{KeyFile} is missing; create the file with 'openssl rand -hex 32'");
        }

        try
        {
            invocation.Output.Line(convert(SecretKeys.Read(file)));
            return ExitCode.Success;
        }
        catch (Exception failure) when (PemFiles.IsUnreadable(failure))
        {
            throw new CommandException(ExitCode.Error, failure.Message);
        }
    }

    private static string Encrypt(SecretKeys keys) =>
        (Console.IsInputRedirected ? ReadInput() : PasswordPrompt.Prompt("Secret: ")) is { Length: > 0 } secret
            ? keys.Encrypt(secret, SecretKeys.Configuration)
            : throw CommandException.BadArguments("the secret is empty; write it to the standard input");

    private static string Decrypt(SecretKeys keys) => keys.Decrypt(ReadInput().Trim(), SecretKeys.Configuration);

    private static string Reencrypt(SecretKeys keys) => EncryptedValue().Replace(
        ReadInput(), match => keys.Encrypt(keys.Decrypt(match.Value, SecretKeys.Configuration), SecretKeys.Configuration));

    private static string ReadInput() => FinalLineBreak().Replace(Console.In.ReadToEnd(), string.Empty);

    [GeneratedRegex(SecretKeys.Prefix + "[0-9a-fA-F:]*")]
    private static partial Regex EncryptedValue();

    [GeneratedRegex(@"\r?\n\z")]
    private static partial Regex FinalLineBreak();
}
