using System.Runtime.CompilerServices;

namespace Coordination.Proxy.Tests.Documentation;

public sealed class SchemaTests
{
    [Fact]
    public void The_published_schema_is_the_generated_one() => Assert.True(
        $"{DocumentSchema.Write()}\n" == File.ReadAllText(SchemaFile()), "Run 'coordctl route schema > docs/proxy.schema.json'.");

    [Fact]
    public void A_document_can_name_its_schema() =>
        Assert.Empty(ProxyDocument.Read(new StoredDocument(1, """{ "$schema": "./proxy.schema.json", "routes": [] }""")).Refusals);

    private static string SchemaFile([CallerFilePath] string path = "") =>
        Path.Combine(Path.GetDirectoryName(path)!, "..", "..", "..", "docs", "proxy.schema.json");
}
