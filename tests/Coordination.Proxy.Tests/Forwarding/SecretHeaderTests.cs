using Coordination.Proxy.Tests.Acme;
using Coordination.Proxy.Tests.EndToEnd;
using Microsoft.AspNetCore.Http;

namespace Coordination.Proxy.Tests.Forwarding;

public sealed class SecretHeaderTests(TestStore store) : IClassFixture<TestStore>
{
    private static CancellationToken Token => TestContext.Current.CancellationToken;

    [Fact]
    public async Task Only_the_documents_values_are_decrypted_and_a_missing_key_refuses_the_request()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, AcmeSite.NewKey(), Token);
        var secret = SecretKeys.Read(file).Encrypt("sesame", SecretKeys.Configuration);
        await using var backend = await Backend.StartAsync("1", context => context.Response.WriteAsync($"{context.Request.Headers["K"]}"));
        await store.Put("a", "1", $$"""{"address":"127.0.0.1","metadata":{"proxy.request.set":"K={{secret}}"},"port":{{backend.Port}}}""");
        await new ConfigurationDocument(store.Client.Root, "config/proxy").PublishAsync(
            $$"""{ "routes": [ { "name": "r", "service": "a", "path": "/r", "requestHeaders": { "set": { "K": "{{secret}}" } } } ] }""",
            Token);
        await using var proxy = await TestProxy.StartAsync(store.Url, settings => settings.SecretKeyFile = file);
        await using var keyless = await TestProxy.StartAsync(store.Url);

        Assert.Equal(("sesame", secret), (await proxy.GetAs("/r", null, ("K", "forged")), await proxy.Get("/a")));
        Assert.Equal((503, 2), (await keyless.GetStatus("/r"), backend.Requests));
        File.Delete(file);
    }
}
