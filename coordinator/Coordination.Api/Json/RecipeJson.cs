using System.Text;
using Coordination.Api.Admission;
using Coordination.Partitioning.Requests;
using Google.Protobuf;
using Grpc.Core;

namespace Coordination.Api.Json;

/// <summary>
/// JSON as protobuf defines it, with the protocol's names of fields and all of them, and each answer a line. Requests are strict: what
/// makes no sense is refused by the name of its field.
/// </summary>
internal sealed class RecipeJson : JsonDialect
{
    public static readonly RecipeJson Instance = new();

    private static readonly JsonFormatter Formatter =
        new(new JsonFormatter.Settings(formatDefaultValues: true).WithPreserveProtoFieldNames(true));

    private static readonly UTF8Encoding Utf8 = new(encoderShouldEmitUTF8Identifier: false);

    private RecipeJson()
    {
    }

    public override string StreamType => "application/x-ndjson";

    public override string Challenge => "Basic realm=\"coordination\", charset=\"UTF-8\"";

    public override Status Translate(Status refusal) =>
        refusal.Equals(EtcdErrors.UserNameEmpty) ? EtcdErrors.UserNeeded
        : refusal.Equals(EtcdErrors.AuthRevisionOld) ? new Status(StatusCode.Unauthenticated, refusal.Detail)
        : refusal;

    public override Task<T> ReadAsync<T>(HttpContext http, MessageParser<T> parser) => JsonRequest.ReadAsync(http, parser);

    public override ReadOnlyMemory<byte> Encode(IMessage message) => Format(message, "\n");

    public override ReadOnlyMemory<byte> EncodePart(IMessage message) => Format(message, string.Empty);

    public override ReadOnlyMemory<byte> Encode(Status refusal) => Encoding.UTF8.GetBytes(Describe(refusal) + "\n");

    public override ReadOnlyMemory<byte> EncodeEnd(Status refusal) =>
        Encoding.UTF8.GetBytes($$"""{"error":{{Describe(refusal)}}}""");

    private static ReadOnlyMemory<byte> Format(IMessage message, string end)
    {
        var buffer = new ReservingBuffer();
        using var text = new StreamWriter(buffer, Utf8, bufferSize: 256);
        Formatter.Format(message, text);
        text.Write(end);
        text.Flush();
        return buffer.GetBuffer().AsMemory(0, (int)buffer.Length);
    }

    private static string Describe(Status refusal) =>
        $$"""{"code":{{(int)refusal.StatusCode}},"message":{{JsonText.Quote(refusal.Detail)}}}""";
}
