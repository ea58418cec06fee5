namespace Coordination.Api.Timelines;

/// <summary>A process, an instance or a member. Empty texts are unknown. The records of one holder share the object.</summary>
/// <param name="Name">Distinguishes the holders of one name.</param>
/// <param name="Application">The application that wrote its key.</param>
/// <param name="User">The user that wrote its key.</param>
/// <param name="Host">The machine of a process, or the address of an instance.</param>
/// <param name="Process">The name of the program.</param>
/// <param name="Pid">The id of the process.</param>
/// <param name="Value">The proposal of a candidate, or the version of an instance.</param>
internal sealed record Holder(
    string Name, string Application = "", string User = "", string Host = "", string Process = "", int Pid = 0, string Value = "")
{
    /// <summary>The length up to which a text of a client is kept.</summary>
    public const int TextLengthMax = 200;

    public static Holder Unknown { get; } = new(string.Empty);

    /// <summary>Gets the memory of the texts, and of an object that no other record shares.</summary>
    public int SizeBytes => 160 + (2 * (Name.Length + Application.Length + User.Length + Host.Length + Process.Length + Value.Length));

    /// <summary>Returns the beginning of a client's text, without the control characters that could rewrite a terminal.</summary>
    public static string Clean(string? text) => text is null ? string.Empty : string.Concat(
        text.EnumerateRunes().Take(TextLengthMax).Select(static rune => System.Text.Rune.IsControl(rune) ? " " : rune.ToString()));

    /// <summary>Returns this holder with what only another description of it knows.</summary>
    public Holder Complete(Holder other) => this == other ? this : new(
        Process.Length == 0 && other.Process.Length > 0 ? other.Name : Either(Name, other.Name), Either(Application, other.Application),
        Either(User, other.User), Either(Host, other.Host), Either(Process, other.Process), Pid != 0 ? Pid : other.Pid,
        Either(Value, other.Value));

    private static string Either(string first, string second) => first.Length > 0 ? first : second;
}
