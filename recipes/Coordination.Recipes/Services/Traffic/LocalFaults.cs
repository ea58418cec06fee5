using System.Net.Sockets;

namespace Coordination.Recipes;

/// <summary>Distinguishes errors of the caller's own machine, such as too many open files, from errors of an instance.</summary>
internal static class LocalFaults
{
    /// <summary>Returns whether a connection failed before anything was sent.</summary>
    public static bool Contains(Exception? failure)
    {
        for (; failure is not null; failure = failure.InnerException)
        {
            if (failure is SocketException
                {
                    SocketErrorCode: SocketError.TooManyOpenSockets or SocketError.AddressNotAvailable
                        or SocketError.NoBufferSpaceAvailable or SocketError.NetworkDown,
                })
            {
                return true;
            }
        }

        return false;
    }
}
