namespace Coordination.Api.V2;

/// <summary>An error of the v2 API.</summary>
/// <param name="Code">The number of the error.</param>
/// <param name="Status">The status code of HTTP.</param>
/// <param name="Message">The meaning of the number.</param>
/// <param name="Cause">The path, parameter or value that caused the error.</param>
internal sealed record V2Error(int Code, int Status, string Message, string Cause)
{
    public static readonly V2Error RootReadOnly = new(107, StatusCodes.Status400BadRequest, "Root is read only", NodePath.Root);
    public static readonly V2Error NotPermitted = new(
        110, StatusCodes.Status401Unauthorized, "The request requires user authentication", "Insufficient credentials");
    public static readonly V2Error PreviousValueEmpty = new(
        201, StatusCodes.Status400BadRequest, "PrevValue is Required in POST form", "\"prevValue\" cannot be empty");
    public static readonly V2Error ValueOnRefresh = new(
        211, StatusCodes.Status400BadRequest, "Value provided on refresh", "A value was provided on a refresh");
    public static readonly V2Error NoTimeOnRefresh = new(
        212, StatusCodes.Status400BadRequest, "A TTL must be provided on refresh", "No TTL value set");
    public static readonly V2Error WaitNeedsGet = InvalidField("\"wait\" can only be used with GET requests");

    public static V2Error KeyNotFound(string path) => new(100, StatusCodes.Status404NotFound, "Key not found", path);

    public static V2Error CompareFailed(string cause) => new(101, StatusCodes.Status412PreconditionFailed, "Compare failed", cause);

    public static V2Error NotFile(string path) => new(102, StatusCodes.Status403Forbidden, "Not a file", path);

    public static V2Error NotDirectory(string path) => new(104, StatusCodes.Status400BadRequest, "Not a directory", path);

    public static V2Error KeyExists(string path) => new(105, StatusCodes.Status412PreconditionFailed, "Key already exists", path);

    public static V2Error DirectoryNotEmpty(string path) => new(108, StatusCodes.Status403Forbidden, "Directory not empty", path);

    public static V2Error TimeNotNumber(string cause) =>
        new(202, StatusCodes.Status400BadRequest, "The given TTL in POST form is not a number", cause);

    public static V2Error IndexNotNumber(string cause) =>
        new(203, StatusCodes.Status400BadRequest, "The given index in POST form is not a number", cause);

    public static V2Error InvalidField(string cause) => new(209, StatusCodes.Status400BadRequest, "Invalid field", cause);

    public static V2Error InvalidForm(string cause) => new(210, StatusCodes.Status400BadRequest, "Invalid POST form", cause);

    public static V2Error Internal(string cause) => new(300, StatusCodes.Status500InternalServerError, "Raft Internal Error", cause);

    public static V2Error HistoryCleared(long oldest, long requested) => new(
        401, StatusCodes.Status400BadRequest, "The event in requested index is outdated and cleared",
        FormattableString.Invariant($"the requested history has been cleared [{oldest}/{requested}]"));
}
