using System.Globalization;

namespace Coordination.Applications;

/// <summary>
/// Names the users that <c>coordctl app</c> creates: <c>shop</c>, <c>shop.2</c>, and so on. An application's name has no dot. A name alone
/// permits nothing, because only its role makes a user a credential.
/// </summary>
public static class CredentialName
{
    /// <summary>Returns the name of the credential with a number, from 1.</summary>
    public static string Of(string application, long number) =>
        number == 1 ? application : string.Create(CultureInfo.InvariantCulture, $"{application}.{number}");

    /// <summary>Returns the number in a user's name; null if the name has another form.</summary>
    public static int? FindNumber(string application, string user) =>
        user == application ? 1
        : int.TryParse(user?.Split('.')[^1], NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            && number > 1 && user == Of(application, number) ? number
        : null;
}
