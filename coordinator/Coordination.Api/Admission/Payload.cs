namespace Coordination.Api.Admission;

/// <summary>What the messages of a method contain, which decides their <see cref="Cost"/>.</summary>
internal enum Payload
{
    /// <summary>Values that a recipe decodes to text, and encodes again.</summary>
    Text,

    /// <summary>The same, and the request becomes a part of stored JSON.</summary>
    StoredText,

    /// <summary>Keys and values that pass unchanged.</summary>
    Bytes,

    /// <summary>The same, in a response that can be sent directly from the stored values.</summary>
    Range,

    /// <summary>The same, in a request whose work hardly depends on its length.</summary>
    Put,
}
