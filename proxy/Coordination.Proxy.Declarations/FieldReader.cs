namespace Coordination.Proxy;

/// <summary>Parses settings and reports invalid ones.</summary>
internal sealed class FieldReader(string subject, string source, ICollection<Refusal> refusals)
{
    /// <summary>Returns the parsed value, or null if the text is missing or invalid.</summary>
    public T? Read<T>(string name, string? text, string problem, Func<string, T?> parse)
        where T : struct
    {
        if (text is null)
        {
            return null;
        }

        var value = parse(text);
        if (value is null)
        {
            Refuse(name, text, problem);
        }

        return value;
    }

    public void Refuse(string name, string text, string problem) =>
        refusals.Add(new Refusal(subject, source, $"{name} '{text}' {problem}."));
}
