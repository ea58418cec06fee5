using System.Buffers;
using System.Net;
using System.Text;
using Coordination.Silo.Gateway;
using Orleans.Runtime;

namespace Coordination.Silo.Tests.Gateway;

public sealed class ClientMessagesTests
{
    private const uint Request = 1 << 16;

    private readonly ClientMessages _messages = new(SiloAddress.New(IPAddress.Loopback, 2379, 0), messageBytesMax: 100);

    [Theory]
    [InlineData("replica")]
    [InlineData("store-layout")]
    [InlineData("sys.svc.manifest")]
    public void A_call_is_copied_when_it_is_complete_and_its_silo_is_replaced(string target)
    {
        var message = Message(Request, "sys.client", "a", target, silo: "elsewhere");
        var output = new ArrayBufferWriter<byte>();
        for (var length = 0; length < message.Length; length++)
        {
            var part = new ReadOnlySequence<byte>(message, 0, length);
            Assert.False(_messages.TryCopy(ref part, output));
        }

        var input = new ReadOnlySequence<byte>(message);
        Assert.True(_messages.TryCopy(ref input, output));
        Assert.True(input.IsEmpty);
        Assert.True(output.WrittenSpan.EndsWith("body"u8));
        Assert.Equal(-1, output.WrittenSpan.IndexOf("elsewhere"u8));
    }

    [Theory]
    [InlineData(Request, "sys.client", "a", "management")]
    [InlineData(Request, "sys.client", "a", "sys.svc.clustering")]
    [InlineData(Request, "sys.client", "a", "sys.client")]
    [InlineData(Request, "sys.client", "hosted-127.0.0.1:2380@1", "replica")]
    [InlineData(Request, "replica", "0/1", "replica")]
    [InlineData(2 << 16, "sys.client", "a", "replica")]
    [InlineData(Request | (1 << 7), "sys.client", "a", "replica")]
    public void Other_messages_are_refused(uint flags, string sender, string key, string target)
    {
        var input = new ReadOnlySequence<byte>(Message(flags, sender, key, target, silo: ""));

        Assert.Throws<InvalidDataException>(() => _messages.TryCopy(ref input, new ArrayBufferWriter<byte>()));
    }

    [Theory]
    [InlineData(Request, "sys.client", "a", true)]
    [InlineData(2 << 16, "observer", "a", true)]
    [InlineData(Request, "sys.client", "hosted-127.0.0.1:2380@1", false)]
    [InlineData(Request, "counter", "1", false)]
    [InlineData(3 << 16, "counter", "1", false)]
    public void The_gateway_of_an_application_checks_only_the_senders_of_calls(uint flags, string sender, string key, bool isAllowed)
    {
        var message = Message(flags, sender, key, "counter", silo: "elsewhere");
        var input = new ReadOnlySequence<byte>(message);
        var output = new ArrayBufferWriter<byte>();

        var failure = Record.Exception(() => new ClientMessages(gateway: null, messageBytesMax: 100).TryCopy(ref input, output));

        Assert.Equal(isAllowed ? null : typeof(InvalidDataException), failure?.GetType());
        Assert.Equal(isAllowed ? message : [], output.WrittenSpan.ToArray());
    }

    [Fact]
    public void A_message_above_the_limit_is_refused_before_it_has_arrived()
    {
        var input = new ReadOnlySequence<byte>([.. BitConverter.GetBytes(30), .. BitConverter.GetBytes(101)]);

        Assert.Throws<InvalidDataException>(() => _messages.TryCopy(ref input, new ArrayBufferWriter<byte>()));
    }

    [Fact]
    public void A_damaged_message_causes_no_other_exception()
    {
        var random = new Random(1);
        for (var round = 0; round < 20_000; round++)
        {
            var message = Message(Request, "sys.client", "a", "replica", silo: "elsewhere");
            message[random.Next(message.Length)] = (byte)random.Next(256);
            var input = new ReadOnlySequence<byte>(message);
            var failure = Record.Exception(() => _messages.TryCopy(ref input, new ArrayBufferWriter<byte>()));

            Assert.True(failure is null or InvalidDataException, $"{failure}");
        }
    }

    private static byte[] Message(uint flags, string sender, string key, string target, string silo)
    {
        byte[] header =
        [
            .. BitConverter.GetBytes(flags), .. new byte[8], .. Name(sender), .. Name(key), .. Name(target), .. Name("key"), Length(""),
            Length(silo), .. Encoding.ASCII.GetBytes(silo),
        ];
        return [.. BitConverter.GetBytes(header.Length), .. BitConverter.GetBytes(4), .. header, .. "body"u8];

        static byte Length(string text) => (byte)((text.Length << 1) | 1);

        static byte[] Name(string text) => [Length(text), .. new byte[4], .. Encoding.ASCII.GetBytes(text)];
    }
}
