using System.Security.Cryptography;

namespace Coordination.Ctl.Tests.Overview;

public sealed class SecretCommandTests : IDisposable
{
    private readonly string _keys = Path.GetTempFileName();

    public void Dispose() => File.Delete(_keys);

    [Fact]
    public async Task A_secret_in_a_document_survives_a_change_of_the_key()
    {
        const string Secret = " pä\"ss\nword ";
        var (old, next) = (RandomNumberGenerator.GetHexString(64), RandomNumberGenerator.GetHexString(64));
        var first = (await RunAsync("encrypt", $"{Secret}\r\n", old)).Output.Trim();

        var document = (await RunAsync("reencrypt", $"{{ \"a\": \"{first}\" }} // note\n", $"{next} # new\r\n\r\n{old}")).Output;

        Assert.Matches("""^\{ "a": "encrypted:v1:[0-9a-f:]+" \} // note\n\z""", document);
        Assert.Equal($"{Secret}\n", (await RunAsync("decrypt", document.Split('"')[3], next)).Output);
        var refused = await RunAsync("reencrypt", first, next);
        Assert.Equal((1, string.Empty), (refused.ExitCode, refused.Output));
        Assert.Contains($"which is not in {_keys}", refused.Errors, StringComparison.Ordinal);
    }

    private async Task<ProgramRun> RunAsync(string command, string input, string keys)
    {
        await File.WriteAllTextAsync(_keys, keys, TestContext.Current.CancellationToken);
        return await CtlProgram.Try(CtlProgram.Path, "127.0.0.1:1", ["secret", command, $"--secret-key-file={_keys}"], input);
    }
}
