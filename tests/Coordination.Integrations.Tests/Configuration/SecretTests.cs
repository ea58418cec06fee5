using System.Collections.Concurrent;
using System.Security.Cryptography;
using Coordination.Configuration;
using Microsoft.Extensions.Configuration;

namespace Coordination.Integrations.Tests.Configuration;

/// <summary>Reads encrypted values. They are fixed, because later releases must decrypt what is stored today.</summary>
public sealed class SecretTests(Store store) : IClassFixture<Store>, IDisposable
{
    private const string OldKey = "1111111111111111111111111111111111111111111111111111111111111111";
    private const string NewKey = "2222222222222222222222222222222222222222222222222222222222222222";
    private const string First = "encrypted:v1:63d0b81d:f091716f02bf55f02d2f8288240ad2719950a31a78f4d772fa40c5ea472e6ab311";
    private const string Second = "encrypted:v1:b4907c49:ff7e8b56ec6d88c6761b15b30c9d1671c62d2032d6e5e20a33898e4424843103";

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("secrets-");
    private readonly ConcurrentQueue<Exception> _problems = new();

    private static CancellationToken Token => TestContext.Current.CancellationToken;

    private string KeyFile => Path.Combine(_folder.FullName, "keys");

    private string CacheFile => Path.Combine(_folder.FullName, "cache");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_value_with_a_new_key_is_loaded_when_the_key_arrives_and_stays_encrypted_in_the_cache_file()
    {
        await File.WriteAllTextAsync(KeyFile, OldKey, Token);
        await Put("changed/db/password", First);
        using var running = Build("changed/", KeyFile);
        Assert.Equal("pä55", running["db:password"]);

        await Put("changed/db/password", Second);
        await Eventually.Holds(() => !_problems.IsEmpty);
        Assert.StartsWith("The setting db:password cannot be decrypted.", _problems.First().Message, StringComparison.Ordinal);
        using (var restarted = Build("changed/", KeyFile, follows: false))
        {
            Assert.Equal(("pä55", "pä55"), (running["db:password"], restarted["db:password"]));
        }

        await File.WriteAllTextAsync(KeyFile, $"{NewKey}\n{OldKey}\n", Token);
        await Eventually.Holds(() => running["db:password"] == "next");
        await Eventually.Holds(() => File.ReadAllText(CacheFile).Contains(Second, StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(NewKey, First, "which is not in")]
    [InlineData(OldKey, First + "00", "incomplete or was changed")]
    [InlineData(OldKey, "encrypted:v1:", "incomplete or was changed")]
    [InlineData("password", First, "64 hexadecimal digits")]
    public async Task An_application_does_not_start_with_a_value_that_it_cannot_decrypt(string key, string value, string reason)
    {
        await File.WriteAllTextAsync(KeyFile, key, Token);
        await Put("refused/password", value);

        var failure = Assert.Throws<CryptographicException>(() => Build("refused/", KeyFile));

        Assert.Contains(reason, failure.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Without_a_key_file_the_value_stays_encrypted_and_is_reported()
    {
        await Put("keyless/password", First);

        using var root = Build("keyless/", keyFile: null, follows: false);

        Assert.Equal((First, "Set SecretKeyFile to decrypt password."), (root["password"], Assert.Single(_problems).Message));
    }

    private Task<PutResult> Put(string key, string value) => store.Client.KeyValues.PutAsync(key, value, cancellationToken: Token);

    private ConfigurationRoot Build(string prefix, string? keyFile, bool follows = true) => (ConfigurationRoot)new ConfigurationBuilder()
        .AddCoordination(source =>
        {
            source.Endpoints.Add(store.Endpoint);
            (source.Prefix, source.SecretKeyFile, source.CacheFile) = (prefix, keyFile, CacheFile);
            (source.ReloadOnChange, source.OnReloadException) = (follows, _problems.Enqueue);
        })
        .Build();
}
