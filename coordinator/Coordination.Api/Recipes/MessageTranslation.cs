using Coordination.Api.Administration;
using Coordination.Protocol.V1;
using Coordination.Recipes;
using Google.Protobuf;
using Duration = Google.Protobuf.WellKnownTypes.Duration;

namespace Coordination.Api.Recipes;

/// <summary>Translates the messages of a queue to a response of ListMessages.</summary>
internal static class MessageTranslation
{
    private const int StartBytes = 256;

    public static ListMessagesResponse ToMessage(BrowsedQueue queue, RevisionTimes times) => new()
    {
        Ready = { queue.Ready.Select(message => Describe(message, times, QueueLayout.PriorityOf(message.Message.Key))) },
        Delayed =
        {
            queue.Delayed.Select(message => Describe(
                message, times, QueueLayout.PriorityOf(message.Message.Key), QueueLayout.DueOf(message.Message.Key) - queue.Now)),
        },
        Dead = { queue.Dead.Select(message => Describe(message, times, 0)) },
    };

    private static ListedMessage Describe(BrowsedMessage found, RevisionTimes times, byte priority, TimeSpan? delay = null)
    {
        var key = found.Message.Key;
        var content = found.Message.Value.Bytes.Span;
        return new ListedMessage
        {
            Sequence = QueueLayout.SequenceOf(key),
            Key = key.ToString(),
            Start = ByteString.CopyFrom(content[..Math.Min(content.Length, StartBytes)]),
            Size = content.Length,
            Priority = priority,
            IsClaimed = found.IsClaimed,
            Attempts = found.Attempts,
            Error = found.Error ?? string.Empty,
            Since = times.Describe(key.Bytes.Span, found.Message.CreateRevision),
            Delivered = times.Describe(key.Bytes.Span, found.Delivered),
            Delay = delay is { } left ? Duration.FromTimeSpan(left > TimeSpan.Zero ? left : TimeSpan.Zero) : null,
        };
    }
}
