using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Coordination.Recipes.Tests.Documents;

public sealed class DocumentReaderTests
{
    private const string Plain = """{"address":"10.0.0.9","port":8080,"note":"Zürich"}""";

    private static readonly DocumentReader Strict = new(RecipesJson.Default, JsonUnmappedMemberHandling.Disallow);

    public static TheoryData<string, byte[]> Encodings => new()
    {
        { "UTF-8", Encoding.UTF8.GetBytes(Plain) },
        { "UTF-8 with a byte order mark", [.. Encoding.UTF8.Preamble, .. Encoding.UTF8.GetBytes(Plain)] },
        { "UTF-16", [.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Plain)] },
        { "UTF-16 without a byte order mark", Encoding.Unicode.GetBytes(Plain) },
        { "UTF-16, big-endian", [.. Encoding.BigEndianUnicode.Preamble, .. Encoding.BigEndianUnicode.GetBytes(Plain)] },
        { "UTF-16, big-endian, without a byte order mark", Encoding.BigEndianUnicode.GetBytes(Plain) },
        { "UTF-32", [.. Encoding.UTF32.Preamble, .. Encoding.UTF32.GetBytes(Plain)] },
        { "a string of C", Encoding.UTF8.GetBytes(Plain + "\0") },
        { "Windows line ends", Encoding.UTF8.GetBytes(Plain.Replace(",", ",\r\n") + "\r\n") },
    };

    [Theory]
    [MemberData(nameof(Encodings))]
    public void Text_is_decoded_as_editors_save_it(string encoding, byte[] content)
    {
        var document = Read(content);

        Assert.True(document is { Address: "10.0.0.9", Port: 8080, Note: "Zürich" }, $"{encoding}: {document}");
    }

    [Theory]
    [InlineData("""{"address":"a","port":9.0}""", 9)]
    [InlineData("""{"address":"a","port":"8080"}""", 8080)]
    [InlineData("""{"address":"a","port":" 8080 "}""", 8080)]
    [InlineData("""{"address":"a","port":1e3}""", 1000)]
    [InlineData("""{"ADDRESS":"a","Port":80}""", 80)]
    [InlineData("""{"address":"a","port":null}""", null)]
    [InlineData("""{"address":"a","port":80,}""", 80)]
    [InlineData("# the canary\n// of the north\n{\"address\":\"a\", /* inside */ \"port\":80}", 80, true)]
    [InlineData("// of the north\n{\"address\":\"a\", /* inside */ \"port\":80}", 80)]
    public void Numbers_are_read_in_all_common_forms(string text, int? port, bool isRefused = false)
    {
        if (isRefused)
        {
            Assert.Equal("line 1, column 1: '#' is an invalid start of a value.", Refusal(text));
            return;
        }

        Assert.Equal(port, Read(text).Port);
    }

    [Fact]
    public void Texts_are_read_from_numbers_and_booleans_as_they_are_written()
    {
        var document = Read("""{"version":2.10,"metadata":{"cpus":4,"gpu":false,"rack":"r1"},"tags":["blue",7]}""");

        Assert.Equal("2.10", document.Version);
        Assert.Equal(new Dictionary<string, string> { ["cpus"] = "4", ["gpu"] = "false", ["rack"] = "r1" }, document.Metadata);
        Assert.Equal(["blue", "7"], document.Tags);
    }

    [Theory]
    [InlineData("""{"tags":"blue"}""", "blue")]
    [InlineData("""{"tags":""}""")]
    [InlineData("""{"tags":{}}""")]
    [InlineData("""{"tags":[]}""")]
    [InlineData("""{"metadata":[],"tags":["a b","c,d"]}""", "a b", "c,d")]
    public void A_single_text_is_a_list_of_one(string text, params string[] tags) => Assert.Equal(tags, Read(text).Tags);

    [Theory]
    [InlineData("true", true)]
    [InlineData("\"true\"", true)]
    [InlineData("\"False\"", false)]
    public void Flags_are_read_with_and_without_quotes(string value, bool isDraining) =>
        Assert.Equal(isDraining, Read($$"""{"draining":{{value}}}""").Draining);

    [Theory]
    [InlineData("{\n  \"address\": \"a\",\n  \"port\": \"80a\"\n}",
        "line 3: port is \"80a\"; write a whole number, such as 100.")]
    [InlineData("""{"port":9.5}""", "line 1: port is 9.5; write a whole number, such as 100.")]
    [InlineData("""{"port":"8,080"}""", "line 1: port is \"8,080\"; write a whole number, such as 100.")]
    [InlineData("""{"port":1e99}""", "line 1: port is 1e99; write a whole number, such as 100.")]
    [InlineData("""{"port":[80]}""", "line 1: port is a list; write a whole number, such as 100.")]
    [InlineData("""{"draining":"soon"}""", "line 1: draining is \"soon\"; write true or false.")]
    [InlineData("""{"tags":"blue,green"}""",
        "line 1: tags is \"blue,green\"; write a list, such as [\"blue\", \"green\"].")]
    [InlineData("""{"tags":["blue",["green"]]}""", "line 1: tags[1] is a list; write a text in quotes.")]
    [InlineData("{\"metadata\":{\n\"a\":1,\n\"b\":{\"c\":1}}}", "line 3: metadata.b is an object; write a text in quotes.")]
    [InlineData("""{"zone":"\ud800"}""", "line 1: zone is not valid Unicode.")]
    [InlineData("""["a"]""", "line 1: the value has the wrong kind of value; write an object in braces: {...}.")]
    [InlineData("null", "line 1: there is null instead of an object.")]
    [InlineData(" \n", "it is empty.")]
    [InlineData("{\n  \"note\": “blue”}", "line 2, column 11: '“' is not allowed here; JSON has plain quotes (\") and plain spaces.")]
    [InlineData("{\"note\": \"é\" 7}", "line 1, column 14: '7' is invalid after a value. Expected either ',', '}', or ']'.")]
    [InlineData("{\"note\": \"a\"", "line 1, column 13: Expected depth to be zero at the end of the JSON payload. There is an open JSON "
        + "object or array that should be closed.")]
    public void Ambiguous_values_are_rejected_with_the_line_and_the_value(string text, string reason) =>
        Assert.Equal(reason, Refusal(text));

    [Fact]
    public void Text_in_a_code_page_is_rejected_only_where_it_is_used()
    {
        var note = Encoding.Latin1.GetBytes("{\"address\":\"a\",\n\"note\":\"Zürich\"}");
        var comment = Encoding.Latin1.GetBytes("// für Zürich\n{\"address\":\"a\"}");

        Assert.Equal(
            "line 2: note \"Z?rich\" has a character that is not UTF-8; save the document as UTF-8.",
            Assert.Throws<JsonException>(() => Read(note)).Message);
        Assert.Equal("a", Read(comment).Address);
    }

    [Fact]
    public void Unknown_fields_are_reported_where_they_are_mistakes()
    {
        var failure = Assert.Throws<JsonException>(() => Strict.Read<ConfigurationState>("""{"last":1,"curent":1}"""u8.ToArray()));

        Assert.Equal("line 1: curent is not known here; there can be last, current, gray, restored.", failure.Message);
    }

    [Fact]
    public void An_error_in_a_part_has_its_line_in_the_document()
    {
        using var document = DocumentReader.Parse("// routes\n[\n{\"port\":1},\n{\n\"port\":\"x\"}\n]"u8.ToArray());
        var parts = document.Root.EnumerateArray().ToList();

        Assert.Equal(1, RecipesJson.Reader.Read<InstanceDocument>(document, parts[0]).Port);
        var failure = Assert.Throws<JsonException>(() => RecipesJson.Reader.Read<InstanceDocument>(document, parts[1]));
        Assert.StartsWith("line 5: port is \"x\"", failure.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData('[')]
    [InlineData('"')]
    [InlineData('9')]
    public void Invalid_documents_are_rejected_in_linear_time(char repeated)
    {
        var reason = Refusal($$"""{"port":{{new string(repeated, 1_000_000)}}""");

        Assert.InRange(reason.Length, 1, 300);
    }

    private static InstanceDocument Read(byte[] content) => RecipesJson.Reader.Read<InstanceDocument>(content);

    private static InstanceDocument Read(string text) => Read(Encoding.UTF8.GetBytes(text));

    private static string Refusal(string text) => Assert.Throws<JsonException>(() => Read(text)).Message;
}
