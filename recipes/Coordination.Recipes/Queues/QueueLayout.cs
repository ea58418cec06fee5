using System.Globalization;
using System.Text;

namespace Coordination.Recipes;

/// <summary>
/// The keys of a queue. Numbers have leading zeros, so that the order of keys is the order of delivery:
/// <c>tail</c> (the last assigned number), <c>ready/PRIORITY/NUMBER</c>, <c>delayed/DUE/PRIORITY/NUMBER</c> (due in the queue's time, in
/// milliseconds since 1970), <c>clock</c> (which measures that time: <see cref="QueueClock"/>),
/// <c>claims/NUMBER</c> (on the consumer's lease), <c>attempts/NUMBER</c> (whose version is the number of deliveries) and
/// <c>dead/NUMBER</c>. Priorities are inverted: 255 is written as 000 and comes first.
/// <para>
/// Older consumers ignore the other keys: <c>notes/NUMBER/trace</c> (the trace that the message belongs to, <see cref="MessageTraces"/>),
/// <c>notes/NUMBER/returned</c> (whose version is the number of deliveries that do not count), <c>notes/NUMBER/error</c> (of the
/// last failed delivery) and <c>reasons/NUMBER</c> (of a dead letter).
/// </para>
/// </summary>
internal sealed class QueueLayout(Key name)
{
    private static readonly long DueMax = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    private readonly Key _prefix = RecipeName.Prefix(name);

    public Key Name => name;

    public KeyRange All => KeyRange.Prefix(_prefix);

    public Key Tail => _prefix.Append("tail");

    public Key Clock => _prefix.Append("clock");

    public KeyRange Ready => Numbers("ready/");

    public KeyRange Delayed => Numbers("delayed/");

    public KeyRange Claims => Numbers("claims/");

    public KeyRange Dead => Numbers("dead/");

    public KeyRange Reasons => Numbers("reasons/");

    public Key ReadyKey(byte priority, long sequence) =>
        _prefix.Append(string.Create(CultureInfo.InvariantCulture, $"ready/{255 - priority:d3}/{sequence:d20}"));

    public Key DelayedKey(DateTimeOffset due, byte priority, long sequence) => _prefix.Append(string.Create(
        CultureInfo.InvariantCulture, $"delayed/{due.ToUnixTimeMilliseconds():d15}/{255 - priority:d3}/{sequence:d20}"));

    public Key ClaimKey(long sequence) => Numbered("claims/", sequence);

    public Key AttemptsKey(long sequence) => Numbered("attempts/", sequence);

    public Key DeadKey(long sequence) => Numbered("dead/", sequence);

    public Key ReasonKey(long sequence) => Numbered("reasons/", sequence);

    public Key TraceKey(long sequence) => Numbered("notes/", sequence).Append("/trace");

    public Key ReturnedKey(long sequence) => Numbered("notes/", sequence).Append("/returned");

    public Key ErrorKey(long sequence) => Numbered("notes/", sequence).Append("/error");

    public KeyRange Notes(long sequence) => KeyRange.Prefix(Numbered("notes/", sequence).Append("/"));

    /// <summary>Returns whether a key ends in the number of a message. Other keys were written by hand, and are skipped.</summary>
    public static bool HasSequence(Key key) => IsNumber(Parts(key)[^1], long.MaxValue);

    /// <summary>Returns whether a key below <c>ready/</c> belongs to a message.</summary>
    public static bool IsReady(Key key) => HasSequence(key) && Parts(key) is [.., var priority, _] && IsNumber(priority, byte.MaxValue);

    /// <summary>Returns whether a key below <c>delayed/</c> belongs to a message.</summary>
    public static bool IsDelayed(Key key) => IsReady(key) && Parts(key) is [.., var due, _, _] && IsNumber(due, DueMax);

    /// <summary>Returns the number of a message from any of its keys.</summary>
    public static long SequenceOf(Key key) => Number(Parts(key)[^1]);

    /// <summary>Returns the priority of a message from its key below <c>ready/</c> or <c>delayed/</c>.</summary>
    public static byte PriorityOf(Key key) => (byte)(255 - Number(Parts(key)[^2]));

    /// <summary>Returns the time at which a delayed message is due.</summary>
    public static DateTimeOffset DueOf(Key key) => DateTimeOffset.FromUnixTimeMilliseconds(Number(Parts(key)[^3]));

    private static string[] Parts(Key key) => Encoding.UTF8.GetString(key.Bytes.Span).Split('/');

    private static bool IsNumber(string text, long max) =>
        long.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) && number <= max;

    private static long Number(string text) => long.Parse(text, CultureInfo.InvariantCulture);

    /// <summary>Only keys that continue with a digit, because <c>NAME/dead</c> can be a separate queue.</summary>
    private KeyRange Numbers(string part) => KeyRange.Between(_prefix.Append(part), _prefix.Append($"{part}:"));

    private Key Numbered(string part, long sequence) =>
        _prefix.Append(string.Create(CultureInfo.InvariantCulture, $"{part}{sequence:d20}"));
}
